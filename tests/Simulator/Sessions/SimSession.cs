using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>One client of the session proxy. The real <see cref="LostCommand"/> decides what it is told.</summary>
internal sealed class SimSession(World world, SimProxy proxy)
{
    /// <summary>How long a lost command waits for its outcome; short relative to a run.</summary>
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(5);

    private (long Epoch, string Uuid, GtidSet Executed) _server = (0, "", GtidSet.Empty);
    private SimRequest? _request;
    private Phase _phase;
    private Instant _until;
    private long _mark;
    private bool _markIsOutdated;

    private enum Phase
    {
        Between,
        Begun,
        Sent,
        Lost,
    }

    public SimConnection? Connection { get; private set; }
    public bool IsIdle => _request is null;
    public bool IsBetweenTransactions => _phase == Phase.Between;
    public Instant LastBetweenTransactions { get; private set; }

    private bool IsServerLost => Connection is not { Broken: false } || Connection.Node != proxy.Leader;

    public SimRequest Send(SimRequest request)
    {
        proxy.Requests.Add(request);
        return _request = request;
    }

    public void Advance()
    {
        if (_request is { } request)
        {
            Advance(request);
        }

        LastBetweenTransactions = IsBetweenTransactions ? world.Now : LastBetweenTransactions;
    }

    private void Advance(SimRequest request)
    {
        switch (_phase)
        {
            case Phase.Between when proxy.MayBegin && Connect():
                (_phase, _until) = (Phase.Begun, world.Now + TimeSpan.FromSeconds(request.InTransaction ? request.Seconds : 0));
                Advance(request);
                break;
            case Phase.Begun when IsServerLost:
                Finish(request, SimAnswer.RolledBack);
                break;
            case Phase.Begun when world.Now >= _until:
                (_phase, _mark) = (Phase.Sent, proxy.MarkOf(_server.Uuid));
                Connection!.Send(request);
                break;
            case Phase.Sent when Connection!.Reply is var (answer, reported):
                if (reported is not null)
                {
                    proxy.NoteCommitted(reported.Source, reported.Number);
                }

                _markIsOutdated = world.Mutation.LostCommand.OutdatesMark(request.Kind, request.InTransaction, failed: reported is null);
                Finish(request, answer);
                break;
            case Phase.Sent when IsServerLost:
                (_phase, _until, request.Interrupted) = (Phase.Lost, world.Now + Wait, true);
                break;
            case Phase.Lost when (Ask() ?? (world.Now >= _until ? CommitOutcome.Unknown : null)) is { } outcome:
                Judge(request, outcome);
                break;
        }
    }

    /// <summary>Logs in at the leader, or reads again what is outdated on the kept connection. False: not possible now.</summary>
    private bool Connect()
    {
        if (!IsServerLost && _server.Epoch == proxy.Epoch && !_markIsOutdated)
        {
            return true;
        }

        if (proxy.Leader is not { Mysqld: { Running: true, ReadOnly: false, Offline: false } mysqld } leader
            || leader.Frozen(SimProcess.Mysqld))
        {
            return false;
        }

        if (IsServerLost || _server.Epoch != proxy.Epoch)
        {
            Connection = IsServerLost ? mysqld.Connections.Open() : Connection;
            _server = (proxy.Epoch, proxy.UuidOf(leader), mysqld.Executed);
        }

        proxy.NoteCommitted(_server.Uuid, mysqld.Executed.UnbrokenEnd(_server.Uuid) ?? 0);
        _markIsOutdated = false;
        return true;
    }

    private CommitOutcome? Ask() =>
        proxy.Ask(new OutcomeQuestion(_server.Epoch, _server.Uuid, _server.Executed, Connection!.Id, _mark, world.Now - Connection.Opened));

    private void Judge(SimRequest request, CommitOutcome outcome)
    {
        var verdict = world.Mutation.LostCommand.Judge(request.Kind, request.InTransaction, markIsCurrent: true, outcome);
        world.Tally.Count($"lost commands: {verdict}");
        world.Log(Connection!.Node, $"the proxy lost a {request.Kind} of connection {Connection.Id}: {outcome}, {verdict}");
        (Connection, _phase) = (null, Phase.Between);
        if (verdict != LostVerdict.Undone || request.InTransaction)
        {
            Finish(request, verdict switch
            {
                LostVerdict.Undone => SimAnswer.RolledBack,
                LostVerdict.Confirm => SimAnswer.Complete,
                LostVerdict.CommittedWithoutAnswer => SimAnswer.WasCommitted,
                _ => SimAnswer.Closed,
            });
        }
    }

    private void Finish(SimRequest request, SimAnswer answer)
    {
        request.Interrupted |= answer != SimAnswer.Complete;
        (request.Answer, _request, _phase) = (answer, null, Phase.Between);
    }
}
