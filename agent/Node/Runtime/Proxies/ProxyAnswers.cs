using MySqlHa.Configuration;
using MySqlHa.Connections;
using MySqlHa.Failover;
using MySqlHa.Linking;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Sessions;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>Answers the questions of session proxies, from this node's server and its logs, or from a link's source. Thread-safe.</summary>
internal sealed class ProxyAnswers(
    AgentOptions options, NodeId self, MysqldSetup setup, MysqldHost host, NotesJob notes, HistoryRecorder history) : IAsyncDisposable
{
    private const long MicrosPerTick = 10_000;
    private readonly Lock _lock = new();
    private (long Epoch, string Uuid, Task<Dictionary<long, uint>> Connections)? _read;
    private (CancellationToken Life, CodeLog Log)? _codeLog;
    private ServerAnswers? _local;
    private ServerAnswers? _source;

    public CommitEvidence Evidence { get; } = new(options.MysqldDirectory);

    private ServerAnswers Local =>
        LazyInitializer.EnsureInitialized(ref _local, () => new ServerAnswers(setup.Agent, () => host.Life, PresentCodeLog));

    /// <summary>Every node does this, because sessions wait for the answer of a new leader.</summary>
    public void FollowCode()
    {
        if (host.Server is not null)
        {
            PresentCodeLog().Follow();
        }
    }

    public async Task<AgentMessage> AnswerAsync(ProxyMessage question, ClusterState state, SessionRoute route)
    {
        if (SourceIn(state) is { } source)
        {
            var ofSource = await source.AnswerAsync(question, leads: true);
            return ofSource with { Hidden = ofSource.Hidden is { } hidden ? hidden with { MayLackObjects = true } : null };
        }

        if (host.Server is null || state.Current is null)
        {
            return new AgentMessage();
        }

        if (question.Outcome is { } lost && route.Writer?.Node == self && route.Epoch == state.Current.Number)
        {
            return new AgentMessage { Outcome = await OutcomeAsync(lost, state) };
        }

        var answer = await Local.AnswerAsync(question, leads: state.Current.Leader == self);
        if (question.Admission is { Insecure: true } && answer.Admission is { SameAccount: true, NeedsTls: true })
        {
            notes.CountRefusals(1, DateTimeOffset.UtcNow);
        }

        return answer;
    }

    /// <summary>How to read the accounts of the server behind a route, which may name its agent's port. Null: it is not known.</summary>
    public ServerAccess? AccessTo(RouteTarget target, ClusterState state)
    {
        if (target.IsSource())
        {
            return state.Link is { } link ? LinkSessions.AccessTo(link.Source, setup.Accounts.OnSource(state.ClusterId)) : null;
        }

        return state.Members.GetValueOrDefault(target.Node) is { } member
            ? setup.Peers.AccessTo(member.Address, setup.Accounts.Cloning)
            : null;
    }

    public async ValueTask DisposeAsync()
    {
        Evidence.Dispose();
        if (_source is { } source)
        {
            await source.DisposeAsync();
        }

        if (_local is { } local)
        {
            await local.DisposeAsync();
        }
    }

    /// <summary>Logs are cut or replaced only between two lives of the server.</summary>
    private CodeLog PresentCodeLog()
    {
        lock (_lock)
        {
            var life = host.Life;
            if (_codeLog?.Life != life)
            {
                _codeLog = (life, new CodeLog(options.MysqldDirectory, CodeIndex.TraitsOf, history.Defined));
            }

            return _codeLog!.Value.Log;
        }
    }

    /// <summary>Null: no source takes the writes.</summary>
    private ServerAnswers? SourceIn(ClusterState state)
    {
        var access = state.Link is { } link && LinkPolicy.RouteOf(link).Source is not null
            ? LinkSessions.AccessTo(link.Source, setup.Accounts.OnSource(state.ClusterId))
            : null;
        lock (_lock)
        {
            if (access != _source?.Access)
            {
                _ = _source?.RetireAsync();
                _source = access is null ? null : new ServerAnswers(access, () => CancellationToken.None);
            }

            return _source;
        }
    }

    private async Task<CommitOutcome?> OutcomeAsync(OutcomeQuestion question, ClusterState state)
    {
        if (state.Current is not { Established: true } epoch || host.Running is not { } running)
        {
            return null;
        }

        Task<Dictionary<long, uint>> reading;
        lock (_lock)
        {
            var uuid = question.ServerUuid;
            reading = _read is { Connections.IsFaulted: false } read && (read.Epoch, read.Uuid) == (epoch.Number, uuid)
                ? read.Connections
                : Task.Run(() => Evidence.Read(uuid, epoch.FirstSet.UnbrokenEnd(uuid) ?? 0, uuid == epoch.ServerUuid));
            _read = (epoch.Number, uuid, reading);
        }

        var age = BootClock.Now - new Instant(running.StartTime * MicrosPerTick);
        var connections = await reading;
        return OutcomeRule.Rules.Answer(state, self, options.Timing, age, question, n =>
            connections.TryGetValue(n, out var id) ? id : null);
    }
}
