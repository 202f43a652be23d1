using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Nodes;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>
/// While a member runs the newest release, no operator request may cause a command, request or other message that it would refuse. A
/// follower that refuses a log entry receives no later entries either.
/// </summary>
public sealed class GateTests
{
    public const string File = "sent/understands.txt";

    private static readonly string[] Discriminators = ["t", "verb"];

    /// <summary>Requests that have an effect. Requests of the other kinds are generated from their types.</summary>
    private static readonly OperatorRequest[] Sensible =
    [
        new ConfigRequest(0, ImmutableSortedDictionary<string, string>.Empty.Add("max_connections", "500"), null, null, DryRun: false),
        new PlanSwitchoverRequest(0, null, null, 60_000, DryRun: false),
        new CancelSwitchoverRequest(0),
        new SwitchoverRequest(0, null),
        new RollingRequest(0, All: true, DryRun: false),
        new DrillRequest(0, DryRun: false),
        new FailoverRequest(0, null, AcceptDataLoss: false),
        new PauseRequest(0, Paused: true),
        new PauseRequest(0, Paused: false),
        new VotersRequest(0, 3),
    ];

    [Fact]
    public void Nothing_is_sent_that_a_member_of_the_newest_release_refuses()
    {
        var release = Release.Newest;
        var level = int.Parse(release.Lines(File)[0], CultureInfo.InvariantCulture);
        var known = KnownTo(release);
        var sent = Sent(level);
        Repository.None(
            from kind in sent.Except(known)
            select $"{kind} is sent to members that understand {level}, as {release} did, and refuse it: ask for Understands first");
        var commands = sent.Count(k => k.StartsWith("command", StringComparison.Ordinal));
        Assert.True(commands >= 12, $"{commands} commands were sent; not {string.Join(", ", known.Except(sent))}");
    }

    /// <summary>An agent of 0.6.0 knows no names, so it would retire the copy.</summary>
    [Theory]
    [InlineData(MemberReport.NamedCopies - 1, true)]
    [InlineData(MemberReport.NamedCopies, false)]
    public void A_named_copy_is_refused_while_any_member_would_not_keep_it(int level, bool isRefused)
    {
        var script = new Script(3, seed: 1, mutation: null, verbose: false);
        script.World.Wire = frame => frame is ReportFrame { Report: var report } && report.Node == script[2].Id
            ? new ReportFrame(report with { Understands = level })
            : frame;
        script.Found();
        script.For(3);

        script.Ask(script[0], new BackupRequest(0, script[1].Id) { Name = "release-42" });

        script.Until("it is answered", () => script[0].Answers.Count > 0, seconds: 40);
        Assert.Equal(isRefused, script[0].Answers[^1].Reason.Text.Contains("first upgrade", StringComparison.Ordinal));
    }

    private static IEnumerable<OperatorRequest> Everything(NodeId about)
    {
        var others = Specimen.Every(typeof(OperatorRequest), full: true, about: about).Select(r => (OperatorRequest)r.Value)
            .Where(r => Sensible.All(s => s.GetType() != r.GetType()));
        return [.. Sensible, .. others.OrderBy(r => r is RemoveRequest)];
    }

    /// <summary>Returns all message kinds that three members send if they report the given protocol level.</summary>
    private static SortedSet<string> Sent(int level)
    {
        var sent = new SortedSet<string>(StringComparer.Ordinal);
        var script = new Script(3, seed: 1, mutation: null, verbose: false);
        script.World.Wire = frame =>
        {
            sent.UnionWith(KindsIn(Format.Of("sent/frames.txt").Write(frame)));
            return frame is ReportFrame { Report: var report }
                ? new ReportFrame(report with { Understands = Math.Min(report.Understands, level) })
                : frame;
        };
        script.Found();
        var follower = script.World.Nodes.First(n => n != script[0] && n != script.Controller);
        foreach (var request in Everything(follower.Id))
        {
            _ = script.Within("all is well", () => script.World.Checkers.WhyNotConverged() is null, seconds: 10);
            script.Ask(script.Controller ?? follower, request);
            script.For(0.5);
        }

        script.For(5);
        return sent;
    }

    private static HashSet<string> KnownTo(Release release) =>
    [
        .. Sample.Parse(release.Lines("sent/frames.txt")).SelectMany(s => KindsIn(s.Bytes)),
        .. Sample.Parse(release.Lines("stored/commands.txt")).Select(s => $"command {JsonDrift.Split(s.Bytes).Json!["t"]!.ToJsonString()}"),
    ];

    /// <summary>Returns the kinds of a message and of all nested messages.</summary>
    private static IEnumerable<string> KindsIn(byte[] frame)
    {
        var (head, json) = JsonDrift.Split(frame);
        return Within(json, $"frame {head[0]}:");

        static IEnumerable<string> Within(JsonNode? node, string of) =>
            JsonDrift.Walk(node, new HashSet<string>()).SelectMany(p => p.Node switch
            {
                JsonObject one when KindOf(one) is { } kind => [$"{of} {kind.ToJsonString()}"],
                JsonValue text when JsonDrift.DecodeNested(text) is { } inner => Within(inner, "command"),
                _ => Array.Empty<string>(),
            });
    }

    private static JsonNode? KindOf(JsonObject one) => one.Count > 0 && Discriminators.Contains(one.First().Key) ? one.First().Value : null;
}
