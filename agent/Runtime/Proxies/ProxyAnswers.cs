using System.Data.Common;
using MySqlHa.Configuration;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Packets;
using MySqlHa.Replication;
using MySqlHa.Sessions;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>Answers the questions of session proxies, from this node's server and its logs. Thread-safe.</summary>
internal sealed class ProxyAnswers(AgentOptions options, NodeId self, MysqldSetup setup, MysqldHost host, NotesUpkeep notes)
    : IAsyncDisposable
{
    private const long MicrosPerTick = 10_000;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan CatalogTimeout = TimeSpan.FromSeconds(30);
    private readonly Lock _lock = new();
    private readonly Lazy<MysqlSession> _admissions = new(() => new MysqlSession(setup.Agent));
    private readonly Lazy<MysqlSession> _listings = new(() => new MysqlSession(setup.Agent));
    private readonly Lazy<MysqlSession> _catalog = new(() => new MysqlSession(setup.Agent));
    private readonly SharedQuery<HiddenState?> _hidden = new();
    private readonly SharedQuery<GtidSet?> _executed = new();
    private readonly SharedQuery<StoredCode?> _code = new();
    private readonly StoredDefinitions _definitions = new();
    private (long Epoch, string Uuid, Task<Dictionary<long, uint>> Connections)? _read;
    private StoredCode? _lastCode;

    public CommitEvidence Evidence { get; } = new(options.MysqldDirectory);

    public async Task<AgentMessage> AnswerAsync(ProxyMessage question, ClusterState state, SessionRoute route) => question switch
    {
        _ when host.Server is null || state.Current is null => new(),
        { Admission: { } login } => new() { Admission = await AdmitAsync(login, state.Current.Leader == self) },
        { Outcome: { } lost } when route.Writer?.Node == self && route.Epoch == state.Current.Number =>
            new() { Outcome = await OutcomeAsync(lost, state) },
        { Hidden: true } => new() { Hidden = await _hidden.NextAsync(() => QueryAsync(_listings, ProxyQueries.HiddenAsync)) },
        { Executed: true } => new() { Executed = await _executed.NextAsync(() => QueryAsync(_admissions, ProxyQueries.ExecutedAsync)) },
        { Code: { } known } => new() { Code = await CodeAsync(known) },
        { Inserts: { } inserts } => new() { GenerateIds = await QueryAsync(_catalog, c => ProxyQueries.GenerateIdsAsync(c, inserts)) },
        { Account: { } account } => new() { Account = await QueryAsync(_admissions, c => DescribeAsync(c, account)) },
        _ => new(),
    };

    public async ValueTask DisposeAsync()
    {
        Evidence.Dispose();
        foreach (var session in new[] { _admissions, _listings, _catalog }.Where(s => s.IsValueCreated))
        {
            await session.Value.DisposeAsync();
        }
    }

    /// <summary>The stored hashes stay here. A proxy gets a secret only for a client that has proved to know it.</summary>
    private static async Task<AccountFacts?> DescribeAsync(DbConnection connection, AccountQuestion question)
    {
        var (facts, hashes) = await ProxyQueries.AccountsAsync(connection, question.User);
        var secrets = hashes.Select(hash => PasswordProof.NativeSecret(hash, question.Nonce ?? [], question.Proof ?? []));
        return facts with { NativeSecret = secrets.FirstOrDefault(secret => secret is not null) };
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

    private async Task<StoredCode?> CodeAsync(string known)
    {
        var code = await _code.NextAsync(() => QueryAsync(_catalog, ReadCodeAsync, CatalogTimeout));
        return code?.Version == known ? code with { Objects = null } : code;
    }

    private async Task<StoredCode?> ReadCodeAsync(DbConnection connection)
    {
        if (await _definitions.ReadIfChangedAsync(connection) is { } definitions)
        {
            _lastCode = CodeIndex.Summarize(definitions);
        }

        return _lastCode;
    }

    /// <summary>Tries twice, because the connection may be one to an earlier mysqld.</summary>
    private async Task<T?> QueryAsync<T>(Lazy<MysqlSession> session, Func<DbConnection, Task<T?>> query, TimeSpan? timeout = null)
    {
        var limit = ServerCalls.Within(timeout ?? Timeout, host.Life);
        var done = await LocalServer.RunAsync(session.Value, query, limit) as Outcome<T?>.Done
            ?? await LocalServer.RunAsync(session.Value, query, limit) as Outcome<T?>.Done;
        return done is null ? default : done.Value;
    }
}
