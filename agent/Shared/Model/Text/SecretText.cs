using System.Text.RegularExpressions;

namespace MySqlHa.Model;

/// <summary>
/// Recognises text that may be a secret, by its key or by its beginning. Such text is never shown, not even in a message about a wrong
/// value.
/// </summary>
public static partial class SecretText
{
    /// <summary>Whether the value of this setting of mysqld is a password.</summary>
    public static bool IsSetting(string name) => Setting().IsMatch(name.Replace('-', '_'));

    /// <summary>
    /// Whether the text is a secret that was written in a wrong place: a token, a ring or backup key, a PEM key, or an address with a
    /// password.
    /// </summary>
    public static bool IsSecret(string text) => Known().IsMatch(text);

    /// <summary>Whether the value of this configuration key may be a secret.</summary>
    public static bool IsSensitiveKey(string key) =>
        (key.StartsWith("telemetry", StringComparison.Ordinal) && key != "telemetry.protocol")
        || (key.StartsWith("webhooks", StringComparison.Ordinal) && !key.Contains(".events", StringComparison.Ordinal)
            && !key.EndsWith(".secret-file", StringComparison.Ordinal))
        || key is "headers" or "otlp" or "url" or "aws_secret_access_key" || IsSetting(key);

    [GeneratedRegex("mh[ar]_[0-9a-f]{8}|MYSQLHA-(RING|BACKUP)-KEY-|://[^/@]*:[^/@]*@|-----BEGIN ")]
    private static partial Regex Known();

    // The exceptions are switches, most of them named after a plugin.
    [GeneratedRegex(@"(?:(?<!mysql_native|sha256|caching_sha2|validate|disconnect_on_expired)_password|_pwd)\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Setting();
}
