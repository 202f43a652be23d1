using System.Text.Json.Nodes;
using MySqlHa.Model;
using MySqlHa.Notifications;
using MySqlHa.Tests.Fixtures.Api;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>Event codes, webhook requests, and the environment variables of hooks.</summary>
internal static class EventFacts
{
    public static IEnumerable<string> Of(Release release)
    {
        var view = SampleView.Of(release);
        var one = new ClusterEvent("epoch-established", "db1 leads", EventScope.Cluster, SampleCluster.Id1, 7) { Id = 3, Index = 9 };
        foreach (var code in EventCodes.All)
        {
            yield return Facts.Of($"event {code}", "told");
            if (HookEvents.HookOf(one with { Code = code }, view) is { } hook)
            {
                yield return Facts.Of($"event {code}, hook", hook);
            }
        }

        foreach (var name in HookEvents.EnvironmentOf(one, "event", view).Keys)
        {
            yield return Facts.Of($"hook event {name}", "set");
        }

        foreach (var name in HookEvents.EnvironmentOf(HookEvents.Suitability, view).Keys)
        {
            yield return Facts.Of($"hook {HookEvents.Suitability} {name}", "set");
        }

        var message = WebhookBody.Of(one, view).ToMessage();
        foreach (var (name, value) in new WebhookTarget(new Uri("http://127.0.0.1"), [], [1, 2, 3]).Headers(message))
        {
            yield return Facts.Of($"webhook, header {name}", name.EndsWith("Signature", StringComparison.Ordinal) ? "a signature" : value);
        }

        foreach (var fact in Facts.Shape("webhook", JsonNode.Parse(message.Json)))
        {
            yield return fact;
        }

        yield return Facts.Of("webhook, signature", WebhookBody.Signature("secret"u8, 1_772_366_400, "{}"u8));
    }
}
