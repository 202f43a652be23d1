using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Packets;
using MySqlHa.Replication;
using MySqlHa.Sessions;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>Answers the questions of session proxies that one server knows the answer to. Thread-safe.</summary>
/// <param name="life">Cancelled when the server has ended.</param>
/// <param name="log">That of the server's present life. Null: the server is on another machine.</param>
internal sealed class ServerAnswers(ServerAccess access, Func<CancellationToken> life, Func<CodeLog>? log = null) : IAsyncDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan CatalogTimeout = TimeSpan.FromSeconds(30);
    private readonly Lazy<MysqlSession> _admissions = new(() => new MysqlSession(access));
    private readonly Lazy<MysqlSession> _listings = new(() => new MysqlSession(access));
    private readonly Lazy<MysqlSession> _catalog = new(() => new MysqlSession(access));
    private readonly SharedQuery<HiddenState?> _hidden = new();
    private readonly SharedQuery<GtidSet?> _executed = new();
    private readonly SharedQuery<Catalog?> _code = new();
    private readonly StoredDefinitions _definitions = new();
    private StoredCode? _lastCode;

    public ServerAccess Access => access;

    public async Task<AgentMessage> AnswerAsync(ProxyMessage question, bool leads) => question switch
    {
        { Admission: { } login } => new() { Admission = await AskAsync(c => ProxyQueries.AdmitAsLeaderAsync(c, login, leads)) },
        { Hidden: true } => new() { Hidden = await _hidden.NextAsync(() => QueryAsync(_listings, ProxyQueries.HiddenAsync)) },
        { Executed: true } => new() { Executed = await _executed.NextAsync(() => QueryAsync(_admissions, ProxyQueries.ExecutedAsync)) },
        { Code: { } known } => await CodeAsync(known, question.CodeSince),
        { Inserts: { } inserts } => new() { GenerateIds = await QueryAsync(_catalog, c => ProxyQueries.GenerateIdsAsync(c, inserts)) },
        { Account: { } account } => new() { Account = await QueryAsync(_admissions, c => DescribeAsync(c, account)) },
        _ => new(),
    };

    /// <summary>Runs a query for which a login waits. Null: the server did not answer.</summary>
    public Task<T?> AskAsync<T>(Func<DbConnection, Task<T?>> query) => QueryAsync(_admissions, query);

    /// <summary>Closes the connections when the questions under way are over.</summary>
    public async Task RetireAsync()
    {
        await Task.Delay(2 * CatalogTimeout);
        await DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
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

    /// <summary>The log is read after the catalog, so it has each statement that took code out of it.</summary>
    private async Task<AgentMessage> CodeAsync(string known, GtidSet? since)
    {
        if (await _code.NextAsync(() => QueryAsync(_catalog, ReadCodeAsync, CatalogTimeout)) is not var (code, executed, purged, counts))
        {
            return new();
        }

        var answer = new AgentMessage { Code = code.Version == known ? code with { Objects = null } : code };
        return log is null
            ? answer with { SourceStatements = counts }
            : answer with { CodeAsOf = executed, PassedCode = since is null ? null : log().PassedSince(since, purged) };
    }

    private async Task<Catalog?> ReadCodeAsync(DbConnection connection)
    {
        var (executed, purged) = await ProxyQueries.TransactionsAsync(connection);
        var changed = await _definitions.ReadIfChangedAsync(connection);
        if (changed is { } definitions)
        {
            _lastCode = CodeIndex.Summarize(definitions);
        }

        var counts = log is null ? await ProxyQueries.CodeStatementsAsync(connection) : null;
        return _lastCode is null ? null : new Catalog(_lastCode, executed, purged, counts);
    }

    /// <summary>Tries twice, because the connection may be one to an earlier mysqld.</summary>
    private async Task<T?> QueryAsync<T>(Lazy<MysqlSession> session, Func<DbConnection, Task<T?>> query, TimeSpan? timeout = null)
    {
        var limit = ServerCalls.Within(timeout ?? Timeout, life());
        var done = await Outcomes.RunAsync(session.Value, query, limit) as Outcome<T?>.Done
            ?? await Outcomes.RunAsync(session.Value, query, limit) as Outcome<T?>.Done;
        return done is null ? default : done.Value;
    }

    /// <param name="Executed">Read before the code.</param>
    private sealed record Catalog(StoredCode Code, GtidSet Executed, GtidSet Purged, CodeStatements? Counts);
}
