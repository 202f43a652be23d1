using System.Globalization;
using System.Text.RegularExpressions;

namespace MySqlHa.Infra.Plan;

/// <summary>The ssh server through which the machines are reached.</summary>
/// <param name="Key">The host key as an authorized_keys line. A host with another key is rejected.</param>
internal sealed partial record JumpHost(string User, string Host, int Port, string Key)
{
    /// <summary>Null: not of the form user@host or user@host:port.</summary>
    public static JumpHost? Parse(string text, string key) => Pattern().Match(text) is { Success: true } match
        && (match.Groups["port"].Success ? int.Parse(match.Groups["port"].Value, CultureInfo.InvariantCulture) : Ports.Ssh) is var port
        && port is > 0 and < 65536
            ? new JumpHost(match.Groups["user"].Value, match.Groups["host"].Value, port, key)
            : null;

    /// <summary>As <c>ssh -J</c> takes it.</summary>
    public override string ToString() => $"{User}@{Host}{(Port == Ports.Ssh ? "" : $":{Port.ToString(CultureInfo.InvariantCulture)}")}";

    [GeneratedRegex(@"\A(?<user>[A-Za-z0-9_][A-Za-z0-9._-]{0,63})@(?<host>[A-Za-z0-9][A-Za-z0-9.-]{0,252})(:(?<port>[0-9]{1,5}))?\z")]
    private static partial Regex Pattern();
}
