using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using MySqlHa.Model;

namespace MySqlHa.Notifications;

/// <summary>
/// Builds an OpenTelemetry trace of a change of leader: one span for the whole change, and below it one for each measured phase, which
/// begins where the previous one ended. The trace id is made from cluster and epoch, so if two nodes send it, it is still one trace. Span
/// ids are random, as .NET makes them.
/// </summary>
internal static class ChangeTrace
{
    /// <summary>
    /// Returns the spans, already ended, the whole change first. Null: the phases were not measured, or their time of day is unknown.
    /// </summary>
    /// <param name="source">Must have a listener that samples everything.</param>
    public static Activity[]? Of(EpochView epoch, ClusterView view, ActivitySource source)
    {
        if (epoch.Phases is not { } phases || ZeroOf(epoch, phases) is not { } zero)
        {
            return null;
        }

        var ends = phases.Each().Where(p => p.At is not null).Select(p => (p.Name, At: p.At!.Value)).OrderBy(p => p.At).ToList();
        // A parent with only a trace id makes the span below it the root.
        var outside = new ActivityContext(IdOf(epoch, view), default, ActivityTraceFlags.Recorded);
        var whole = Span("change of leader", outside, 0, Math.Max(0, ends[^1].At), Facts(epoch, phases, view));
        var spans = new List<Activity> { whole };
        var from = 0;
        foreach (var (name, at) in ends)
        {
            spans.Add(Span(name, whole.Context, Math.Min(from, at), at, [new("mysqlha.phase.until_ms", at)]));
            from = Math.Max(from, at);
        }

        return [.. spans];

        Activity Span(string name, ActivityContext parent, int start, int end, IEnumerable<KeyValuePair<string, object?>> attributes)
        {
            var span = source.StartActivity(name, ActivityKind.Internal, parent, attributes, links: null, zero.AddMilliseconds(start))
                ?? throw new InvalidOperationException($"nobody listens to the source {source.Name}");
            span.SetStatus(ActivityStatusCode.Ok).SetEndTime(zero.AddMilliseconds(end).UtcDateTime).Stop();
            return span;
        }
    }

    /// <summary>
    /// The time of day from which the phases are counted. The controller recorded the time when it proposed the new epoch, but the phase
    /// ended when the epoch was committed. So the whole trace is a few milliseconds early.
    /// </summary>
    private static DateTimeOffset? ZeroOf(EpochView epoch, EpochPhases phases) =>
        phases.Open is { } open ? epoch.OpenedAt.AddMilliseconds(-open) : null;

    private static IEnumerable<KeyValuePair<string, object?>> Facts(EpochView epoch, EpochPhases phases, ClusterView view)
    {
        var before = view.History.LastOrDefault(e => e.Number < epoch.Number);
        return
        [
            new("mysqlha.epoch", epoch.Number),
            new("mysqlha.reason", epoch.OpenReason),
            new("mysqlha.counted_from", phases.Zero switch
            {
                PhaseZero.MysqldEnd => "mysqld-end",
                PhaseZero.Known => "known",
                PhaseZero.Asked => "asked",
                _ => "close",
            }),
            .. Leader("new", epoch.Leader, epoch.LeaderAddress, view),
            .. before is null ? [] : Leader("old", before.Leader, before.LeaderAddress, view),
        ];
    }

    private static IEnumerable<KeyValuePair<string, object?>> Leader(string which, NodeId id, string address, ClusterView view) =>
    [
        new($"mysqlha.leader.{which}", view.NameOf(id)),
        new($"mysqlha.leader.{which}.id", id.Hex),
        new($"mysqlha.leader.{which}.address", address),
    ];

    private static ActivityTraceId IdOf(EpochView epoch, ClusterView view)
    {
        var name = string.Create(CultureInfo.InvariantCulture, $"{view.ClusterId}/{epoch.Number}/");
        return ActivityTraceId.CreateFromBytes(SHA256.HashData(Encoding.UTF8.GetBytes(name)).AsSpan(0, 16));
    }
}
