using System.Globalization;
using System.Text.RegularExpressions;

namespace MySqlHa.Infra.Plan;

/// <summary>The running server that an empty cluster copies and follows.</summary>
/// <param name="From">USER@HOST:PORT.</param>
/// <param name="Password">Secret.</param>
/// <param name="Ca">The certificates that verify the server, as PEM; empty: the server is not verified.</param>
internal sealed partial record Link(string From, string Password, string Ca)
{
    private const string Unverified = "unverified";
    private const int LongestCa = 12_000;

    private static readonly string[] OwnKeys = [StackKeys.LinkFrom, StackKeys.LinkPassword, StackKeys.LinkCa];

    /// <summary>Null if the cluster follows no server.</summary>
    public static Link? Read(ValueReader read)
    {
        if (read.Raw(StackKeys.LinkFrom) is not { } from)
        {
            foreach (var other in OwnKeys.Where(read.Has))
            {
                read.Refuse(other, $"is given without {StackKeys.LinkFrom}", "set both or neither");
            }

            return null;
        }

        var parts = LoginPattern().Match(from);
        var port = parts.Groups["port"] is { Success: true } given ? int.Parse(given.Value, CultureInfo.InvariantCulture) : 3306;
        if (!parts.Success || port is 0 or > 65535)
        {
            var mayHavePassword = from[..Math.Max(0, from.LastIndexOf('@'))].Contains(':');
            read.Refuse(StackKeys.LinkFrom, mayHavePassword ? "(not shown)" : $"'{from}'",
                "use USER@HOST or USER@HOST:PORT without a password, like admin@shop.example.com:3306");
        }

        if (read.Has(StackKeys.RestoreFrom))
        {
            read.Refuse(StackKeys.LinkFrom, "is given with restoreFrom", "a link needs an empty cluster: remove one of them");
        }

        var password = read.Raw(StackKeys.LinkPassword) ?? "";
        if (password.Length == 0 || password.Any(char.IsControl))
        {
            read.Refuse(StackKeys.LinkPassword, password.Length == 0 ? "is missing" : "has a line break or a control character",
                $"run `pulumi config set --secret {StackKeys.LinkPassword}`");
        }

        return new Link(FormattableString.Invariant($"{parts.Groups["login"].Value}:{port}"), password, ReadCa(read));
    }

    public override string ToString() => From;

    private static string ReadCa(ValueReader read)
    {
        var ca = read.Raw(StackKeys.LinkCa);
        if (ca == Unverified)
        {
            return "";
        }

        if (ca is null)
        {
            read.Refuse(
                StackKeys.LinkCa,
                "is missing",
                $"run `pulumi config set {StackKeys.LinkCa} < FILE` with the server's authorities, or set it to {Unverified}");
        }
        else if (ca.Length > LongestCa)
        {
            read.Refuse(StackKeys.LinkCa, $"has {ca.Length} characters", $"use at most {LongestCa}, for RDS the bundle of one region");
        }
        else if (!ca.Contains("-----BEGIN CERTIFICATE-----", StringComparison.Ordinal))
        {
            read.Refuse(StackKeys.LinkCa, "has no certificate", $"run `pulumi config set {StackKeys.LinkCa} < FILE` with a PEM file");
        }

        return ca ?? "";
    }

    // As the agent's pattern, but a login must not begin like an option (-) or a file of arguments (@).
    [GeneratedRegex(@"\A(?![-@])(?<login>[^:\s\p{C}]{1,32}@([A-Za-z0-9._-]{1,253}|\[[0-9A-Fa-f:.]{2,45}\]))(:(?<port>[0-9]{1,5}))?\z")]
    private static partial Regex LoginPattern();
}
