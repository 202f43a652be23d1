using System.Collections.Immutable;

namespace MySqlHa.Notifications;

/// <summary>The secret for signing a webhook's bodies.</summary>
public static class WebhookSecret
{
    /// <summary>The bytes of its file, without line breaks at the ends.</summary>
    public static ImmutableArray<byte> In(ReadOnlySpan<byte> file) => [.. file.Trim("\r\n"u8)];
}
