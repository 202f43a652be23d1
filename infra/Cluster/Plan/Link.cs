using System.Globalization;
using System.Text.RegularExpressions;

namespace MySqlHa.Infra.Plan;

/// <summary>The running server that an empty cluster copies and follows.</summary>
/// <param name="From">USER@HOST:PORT.</param>
/// <param name="Password">Secret.</param>
/// <param name="Ca">The certificates that verify the server, as PEM; empty: it is not verified.</param>
internal sealed partial record Link(string From, string Password, string Ca)
{
    private const string FromKey = "linkFrom";
    private const string PasswordKey = "linkPassword";
    private const string CaKey = "linkCa";
    private const string Unverified = "unverified";
    private const int LongestCa = 12_000;

    public static IReadOnlyList<string> Keys { get; } = [FromKey, PasswordKey, CaKey];

    /// <summary>Null if the cluster follows no server.</summary>
    public static Link? Read(ValueReader read)
    {
        if (read.Raw(FromKey) is not { } from)
        {
            foreach (var other in Keys.Where(read.Has))
            {
                read.Refuse(other, $"is given without {FromKey}", "set both or neither");
            }

            return null;
        }

        var parts = LoginPattern().Match(from);
        var port = parts.Groups["port"] is { Success: true } given ? int.Parse(given.Value, CultureInfo.InvariantCulture) : 3306;
        if (!parts.Success || port is 0 or > 65535)
        {
            var mayHavePassword = from[..Math.Max(0, from.LastIndexOf('@'))].Contains(':');
            read.Refuse(FromKey, mayHavePassword ? "(not shown)" : $"'{from}'",
                "use USER@HOST or USER@HOST:PORT without a password, like admin@shop.example.com:3306");
        }

        if (read.Has("restoreFrom"))
        {
            read.Refuse(FromKey, "is given with restoreFrom", "a link needs an empty cluster: remove one of them");
        }

        var password = read.Raw(PasswordKey) ?? "";
        if (password.Length == 0 || password.Any(char.IsControl))
        {
            read.Refuse(PasswordKey, password.Length == 0 ? "is missing" : "has a line break or a control character",
                $"run `pulumi config set --secret {PasswordKey}`");
        }

        return new Link(FormattableString.Invariant($"{parts.Groups["login"].Value}:{port}"), password, ReadCa(read));
    }

    public override string ToString() => From;

    private static string ReadCa(ValueReader read)
    {
        var ca = read.Raw(CaKey);
        if (ca == Unverified)
        {
            return "";
        }

        if (ca is null)
        {
            read.Refuse(
                CaKey, "is missing", $"run `pulumi config set {CaKey} < FILE` with the server's authorities, or set it to {Unverified}");
        }
        else if (ca.Length > LongestCa)
        {
            read.Refuse(CaKey, $"has {ca.Length} characters", $"use at most {LongestCa}, for RDS the bundle of one region");
        }
        else if (!ca.Contains("-----BEGIN CERTIFICATE-----", StringComparison.Ordinal))
        {
            read.Refuse(CaKey, "has no certificate", $"run `pulumi config set {CaKey} < FILE` with a PEM file");
        }

        return ca ?? "";
    }

    // As the agent's, but the command line must not take it for an option or a file of arguments.
    [GeneratedRegex(@"\A(?![-@])(?<login>[^:\s\p{C}]{1,32}@([A-Za-z0-9._-]{1,253}|\[[0-9A-Fa-f:.]{2,45}\]))(:(?<port>[0-9]{1,5}))?\z")]
    private static partial Regex LoginPattern();
}
