using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Notifications;

/// <summary>A webhook that events are posted to.</summary>
/// <param name="Events">Codes of the events to send; empty: all.</param>
/// <param name="Secret">The key for signing the bodies; empty: they are not signed.</param>
public sealed record WebhookTarget(Uri Url, ImmutableSortedSet<string> Events, ImmutableArray<byte> Secret)
{
    public bool Wants(ClusterEvent one) => Events.IsEmpty || Events.Contains(one.Code);

    /// <summary>The headers for one attempt: the signature contains its time.</summary>
    internal IEnumerable<(string Name, string Value)> Headers(WebhookMessage message)
    {
        yield return ("MySqlHa-Event", message.Code);
        yield return ("MySqlHa-Id", message.Id);
        if (!Secret.IsEmpty)
        {
            var now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
            yield return ("MySqlHa-Signature", WebhookBody.Signature(Secret.AsSpan(), now, message.Json));
        }
    }
}
