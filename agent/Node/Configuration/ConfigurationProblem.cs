using MySqlHa.Model;

namespace MySqlHa.Configuration;

/// <summary>An error in the configuration, and what is allowed instead.</summary>
/// <param name="Key">The full key: <c>timing.lease</c>.</param>
/// <param name="Value">The given value; empty: none. It is not shown if it may be a secret.</param>
/// <param name="Wrong">What is wrong; it follows the value in the message: "is not a duration".</param>
/// <param name="Allowed">The allowed values.</param>
/// <param name="Where">File and line, or the flag; empty: the key is missing, so it has no place.</param>
public sealed record ConfigurationProblem(string Key, string Value, string Wrong, string Allowed, string Where = "")
{
    private const int LongestPart = 500;

    public override string ToString()
    {
        var hidden = Value.Length == 0 || SecretText.IsSensitiveKey(Key) || SecretText.IsSecret(Value);
        var value = hidden ? "" : $"'{Short(Value).ReplaceLineEndings("\\n")}' ";
        var where = Where.Length == 0 ? "" : $" ({Where})";
        // For somebody who wrote KEY=VALUE instead of KEY: VALUE; the value may be a secret.
        var key = Key.IndexOf('=', StringComparison.Ordinal) is >= 0 and var end ? $"{Key[..end]}=…" : Key;
        return PlainText.OneLine($"{Short(key)}: {value}{Short(Wrong)}{where}; allowed: {Allowed}");
    }

    private static string Short(string text) => text.Length > LongestPart ? $"{text[..LongestPart]}…" : text;
}
