using System.Globalization;
using System.Text.Json;
using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>Texts about the view that several commands print.</summary>
internal static class ViewText
{
    /// <summary>One line: who leads, or why there is no leader.</summary>
    public static string Headline(ClusterView view)
    {
        var epoch = view switch
        {
            { Epoch: 0 } => "no epoch yet",
            { EpochOpen: false } => $"epoch {view.Epoch}, closed",
            { Established: false } => $"epoch {view.Epoch}, not established yet",
            _ => $"epoch {view.Epoch}",
        };
        var pause = view.Paused ? "; automatic failover is paused" : "";
        var planned = view.Plan is { } plan ? $"; {plan.What} is planned" : "";
        var linked = view.Link is { } link ? $"; link: {link.Summary}" : "";
        var remarks = Voters(view) + pause + planned + linked;
        return $"{view.ServiceGroup}: {Leadership(view)} ({epoch}){remarks}";
    }

    private static string Leadership(ClusterView view)
    {
        if (Leader(view) is { } leader)
        {
            var writes = view.LeaderWritable ? "" : ", not writable";
            return $"{leader.Name} at {leader.Address.Host} leads{writes}";
        }

        return view.Election switch
        {
            ElectionStatus.NoQuorum when view.Leader is { } last =>
                $"no quorum; {view.NameOf(last)} led last",
            ElectionStatus.NoQuorum => "no quorum",
            ElectionStatus.Running => "finding a leader",
            _ => "not founded yet",
        };
    }

    /// <summary>Empty if the cluster neither is a standby nor has one.</summary>
    public static IEnumerable<string> Standbys(ClusterView view) =>
        view.Standby is { } standby ? StandbyLines.Of(standby, DateTimeOffset.UtcNow) : [];

    private static string Voters(ClusterView view)
    {
        var isChanging = view.VotersTarget != 0 && view.VotersTarget != view.VotersExpected;
        return isChanging ? $"; {view.VotersExpected} of {view.VotersTarget} voters" : "";
    }

    /// <summary>
    /// The leader as far as the node knows. Without a majority, it is returned only if it reports that it accepts writes.
    /// </summary>
    public static MemberView? Leader(ClusterView view)
    {
        var isCredible = view.LeaderWritable || view.Election != ElectionStatus.NoQuorum;
        return isCredible && view is { EpochOpen: true, Leader: { } id } ? view.Member(id) : null;
    }

    /// <summary>Throws <see cref="ClientException"/> if there is no <see cref="Leader"/>.</summary>
    public static MemberView RequiredLeader(ClusterView view) =>
        Leader(view) ?? throw new ClientException(ExitCodes.NoLeader, Headline(view));

    public static string Word<T>(T value)
        where T : struct, Enum => JsonNamingPolicy.CamelCase.ConvertName(value.ToString());

    /// <summary>
    /// yes: the member's acknowledgements complete commits now; no: they would count, but do not arrive; -: they do not count.
    /// </summary>
    public static string Acks(MemberView member)
    {
        if (!member.Acker)
        {
            return "-";
        }

        var isReachable = member.Liveness is MemberLiveness.Alive or MemberLiveness.Suspect;
        return member.ReceiverRunning && isReachable ? "yes" : "no";
    }

    public static string Lag(double? seconds) => seconds switch
    {
        null => "?",
        < 1 => string.Create(CultureInfo.InvariantCulture, $"{seconds * 1000:0} ms"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{seconds:0.0} s"),
    };

    public static void WriteReasons(ClusterView view, TextWriter output)
    {
        foreach (var reason in view.Reasons)
        {
            output.WriteLine($"  - {reason.Text}");
        }
    }
}
