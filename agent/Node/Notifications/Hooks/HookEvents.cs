using System.Globalization;
using MySqlHa.Model;

namespace MySqlHa.Notifications;

/// <summary>Maps events to hooks, and builds the environment of each hook. Published names of hooks and variables never change.</summary>
internal static class HookEvents
{
    public const string Suitability = "suitability";

    /// <summary>Null: only the hook <c>event</c> runs.</summary>
    public static string? HookOf(ClusterEvent happened, ClusterView view) => happened.Code switch
    {
        "promoted" => "became-leader",
        "follows" => "became-follower",
        "fence" => "fenced",
        "epoch-established" when Before(view, happened.Epoch) is { } before && before.Leader != happened.Node => "failed-over",
        _ => null,
    };

    public static Dictionary<string, string> EnvironmentOf(ClusterEvent happened, string hook, ClusterView view)
    {
        var environment = EnvironmentOf(hook, view);
        environment["MYSQLHA_EVENT"] = happened.Code;
        environment["MYSQLHA_EVENT_ID"] = happened.Id.ToString(CultureInfo.InvariantCulture);
        environment["MYSQLHA_EVENT_AT"] = happened.At.UtcDateTime.ToString("O", CultureInfo.InvariantCulture);
        environment["MYSQLHA_TEXT"] = PlainText.OneLine(happened.Text);
        environment["MYSQLHA_EPOCH"] = (happened.Epoch > 0 ? happened.Epoch : view.Epoch).ToString(CultureInfo.InvariantCulture);
        return environment;
    }

    /// <summary>The environment of a hook that is not started by an event.</summary>
    public static Dictionary<string, string> EnvironmentOf(string hook, ClusterView view)
    {
        var epoch = view.Epoch;
        var environment = new Dictionary<string, string>
        {
            ["MYSQLHA_HOOK"] = hook,
            ["MYSQLHA_GROUP"] = view.ServiceGroup.ToString(),
            ["MYSQLHA_CLUSTER_ID"] = view.ClusterId,
            ["MYSQLHA_EPOCH"] = epoch.ToString(CultureInfo.InvariantCulture),
        };
        Add(environment, "NODE", view, view.Self);
        Add(environment, "LEADER", view, view.EpochOpen ? view.Leader : null);
        Add(environment, "OLD_LEADER", view, Before(view, epoch)?.Leader);
        return environment;
    }

    private static EpochView? Before(ClusterView view, long epoch) => view.History.LastOrDefault(e => e.Number < epoch);

    /// <summary>Adds _ID, _NAME and _ADDRESS, which are empty if there is no such node.</summary>
    private static void Add(Dictionary<string, string> environment, string what, ClusterView view, NodeId? node)
    {
        var member = node is { } id ? view.Member(id) : null;
        environment[$"MYSQLHA_{what}_ID"] = node?.Hex ?? "";
        environment[$"MYSQLHA_{what}_NAME"] = member?.Name ?? "";
        environment[$"MYSQLHA_{what}_ADDRESS"] = member?.Address.Host ?? "";
    }
}
