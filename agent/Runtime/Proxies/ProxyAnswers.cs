using System.Data.Common;
using MySqlHa.Configuration;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>Answers the questions of session proxies, from this node's server and its logs. Thread-safe.</summary>
internal sealed class ProxyAnswers(AgentOptions options, NodeId self, MysqldSetup setup, MysqldHost host, NotesUpkeep notes)
    : IAsyncDisposable
{
    private const long MicrosPerTick = 10_000;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);
    private readonly Lock _lock = new();
    private readonly Lazy<MysqlSession> _admissions = new(() => new MysqlSession(setup.Agent));
    private readonly Lazy<MysqlSession> _listings = new(() => new MysqlSession(setup.Agent));
    private (long Epoch, string Uuid, Task<Dictionary<long, uint>> Connections)? _read;
    private Task _listing = Task.CompletedTask;
    private Task<HiddenState?>? _nextListing;

    public CommitEvidence Evidence { get; } = new(options.MysqldDirectory);

    public async Task<AgentMessage> AnswerAsync(ProxyMessage question, ClusterState state, SessionRoute route) => question switch
    {
        _ when host.Server is null || state.Current is null => new(),
        { Admission: { } login } => new() { Admission = await AdmitAsync(login, state.Current.Leader == self) },
        { Outcome: { } lost } when route.Writer?.Node == self && route.Epoch == state.Current.Number =>
            new() { Outcome = await OutcomeAsync(lost, state) },
        { Hidden: true } => new() { Hidden = await ListAsync() },
        _ => new(),
    };

    public async ValueTask DisposeAsync()
    {
        Evidence.Dispose();
        foreach (var session in new[] { _admissions, _listings }.Where(s => s.IsValueCreated))
        {
            await session.Value.DisposeAsync();
        }
    }

    private async Task<Admission?> AdmitAsync(AdmissionQuestion login, bool leads)
    {
        var admission = await QueryAsync(_admissions, connection => ProxyQueries.AdmitAsync(connection, login, leads));
        if (login.Insecure && admission is { SameAccount: true, NeedsTls: true })
        {
            notes.CountRefusals(1, DateTimeOffset.UtcNow);
        }

        return admission;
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

    /// <summary>A list has to be newer than its question. All who ask during one query share the next.</summary>
    private Task<HiddenState?> ListAsync()
    {
        lock (_lock)
        {
            var before = _listing;
            _listing = _nextListing ??= Task.Run(async () =>
            {
                await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                lock (_lock)
                {
                    _nextListing = null;
                }

                return await QueryAsync(_listings, ProxyQueries.HiddenAsync);
            });
            return _nextListing;
        }
    }

    /// <summary>Tries twice, because the connection may be one to an earlier mysqld.</summary>
    private async Task<T?> QueryAsync<T>(Lazy<MysqlSession> session, Func<DbConnection, Task<T?>> query)
        where T : class
    {
        var limit = ServerCalls.Within(Timeout, host.Life);
        return (await LocalServer.RunAsync(session.Value, query, limit) as Outcome<T?>.Done
            ?? await LocalServer.RunAsync(session.Value, query, limit) as Outcome<T?>.Done)?.Value;
    }
}
