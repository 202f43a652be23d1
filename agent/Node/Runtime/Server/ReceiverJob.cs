using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Runtime;

/// <summary>
/// Has the receiver set up again when its source has to be verified in another way, as after the last agent's upgrade or with another
/// certificate. MySQL itself would try the former way for ever.
/// </summary>
internal sealed class ReceiverJob(MysqldSetup setup, MysqldHost host, LoopPort loop)
{
    /// <summary>Followers that are connected take turns, so that one always acknowledges. A turn lasts this many checks.</summary>
    private const int ChecksPerTurn = 2;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>A receiver that runs is seldom asked again, because that takes a login.</summary>
    private static readonly TimeSpan ConfirmedFor = TimeSpan.FromMinutes(1);

    private int _waited;
    private (NodeId Source, PeerCheck Check, long At)? _confirmed;

    public async Task<string> CheckAsync()
    {
        var problem = setup.Peers.Refresh();

        // Nobody would start the receiver again in maintenance.
        if (host.Server is null || loop.View is not { EpochOpen: true } view || view.Leader == view.Self
            || view.Member(view.Self) is not { Maintenance: null } self
            || view.Members.FirstOrDefault(m => m.Id != self.Id && m.Address.Host == self.SourceHost) is not { } source)
        {
            _waited = 0;
            return problem;
        }

        var check = setup.Peers.CheckOf(source.Id);
        if (self.ReceiverRunning && _confirmed is { } last && (last.Source, last.Check) == (source.Id, check)
            && Stopwatch.GetElapsedTime(last.At) < ConfirmedFor)
        {
            return problem;
        }

        var before = view.Members.Count(m => m.Number < self.Number && m.Id != view.Leader);
        var outcome = await check.StopOtherAsync(
            setup.Agent, source.Address.Host, source.Address.MysqlPort, mayInterrupt: _waited >= before * ChecksPerTurn,
            ServerCalls.Within(Timeout, host.Life));
        _waited = outcome is Outcome<bool>.Done { Value: false } ? _waited + 1 : 0;
        _confirmed = outcome is Outcome<bool>.Done { Value: true } ? (source.Id, check, Stopwatch.GetTimestamp()) : null;
        return problem;
    }
}
