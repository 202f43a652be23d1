using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>What a proxy asks the agents, because its clients' accounts may not read it, or clients would notice. Thread-safe.</summary>
internal sealed class AgentQuestions(ClusterTracker cluster)
{
    /// <summary>For answers that a command can do without.</summary>
    private static readonly TimeSpan Brief = TimeSpan.FromSeconds(1);

    /// <summary>For an answer that a command needs. An agent may restart in this time.</summary>
    private static readonly TimeSpan Patient = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromMilliseconds(50);

    private readonly SharedQuery<bool> _listing = new();
    private readonly SharedQuery<bool> _indexing = new();
    private readonly SourceCodeTracker _source = new();

    /// <summary>The transactions that <see cref="Code"/> includes. Null: the agent has not said.</summary>
    private GtidSet? _codeAsOf = GtidSet.Empty;

    /// <summary>The stored code of the cluster.</summary>
    public CodeIndex Code { get; private set; } = CodeIndex.Unknown;

    /// <summary>The end of the chain of what <see cref="Code"/> no longer has, or never had.</summary>
    public GoneCode Gone { get; private set; } = new();

    /// <summary><see cref="Code"/> includes all that existed at this time.</summary>
    public Instant CodeAt { get; private set; } = Instant.Zero;

    /// <summary>The leader's agent has answered that it cannot list hidden state.</summary>
    public bool CannotList { get; private set; }

    public bool AreAuditing => cluster.Links.Any(link => link.Notice is { Audits: true });

    public ShortCache<string, AccountFacts> Accounts { get; } = new(SessionProxy.Heartbeat);

    /// <summary>Null: no agent can tell now.</summary>
    public Task<Admission?> AdmitAsync(AdmissionQuestion question) =>
        AskAnyAsync(new ProxyMessage { Admission = question }, answer => answer.Admission);

    public async ValueTask<AccountFacts> AccountAsync(string user)
    {
        if (Accounts.Find(user) is not { } facts)
        {
            var question = new ProxyMessage { Account = new AccountQuestion(user) };
            facts = await AskAnyAsync(question, answer => answer.Account, Brief)
                ?? AccountFacts.Unknown;
            Accounts.Keep(user, facts);
        }

        return facts;
    }

    /// <summary>Null: no agent can tell now.</summary>
    public Task<AccountFacts?> VerifyAsync(AccountQuestion login) =>
        AskAnyAsync(new ProxyMessage { Account = login }, answer => answer.Account);

    /// <summary>Lets one agent publish an event, the leader's if it answers.</summary>
    public Task ReportAsync(SuspectStatement suspect) =>
        AskAnyAsync(new ProxyMessage { Suspect = suspect }, answer => answer.IsNoted == true ? answer : null);

    /// <summary>Tells the audit who is behind connections to a server. Any agent can pass that on; its own is nearest.</summary>
    public void Name(RouteTarget server, IReadOnlyList<ProxiedClient> clients) => cluster.Links
        .Where(link => link.Notice is { Audits: true })
        .MaxBy(link => link.Notice?.Node == server.Node)?.Tell(new ProxiedClients(server.Node, clients));

    /// <summary>R19: waits for the leader of a later, established epoch, and asks it about a lost connection.</summary>
    public async Task<CommitOutcome> OutcomeAsync(BackendConnection lost, long mark, Instant deadline)
    {
        var epoch = SessionTerms.EpochOf(lost.Term);
        while (Clock.Now < deadline && SessionTerms.StayInCluster(lost.Term, cluster.Gate.Term))
        {
            var news = cluster.News;
            var age = Clock.Now - lost.OpenedAt;
            var question = new OutcomeQuestion(
                epoch, lost.Server.Uuid, lost.Executed, lost.Greeting.Connection, mark, age);
            if (EstablishedLeaderAfter(lost.Term) is { } leader)
            {
                var answer = await leader.AskAsync(new ProxyMessage { Outcome = question });
                if (answer is { Outcome: { } outcome })
                {
                    return outcome;
                }
            }

            await news.WaitAsync(SessionProxy.Heartbeat).WithoutThrowing();
        }

        return CommitOutcome.Unknown;
    }

    /// <summary>R19: advances the mark past all commits of a connection. False: its server's agent did not answer.</summary>
    public async Task<bool> ReadMarkAsync(BackendConnection link)
    {
        var answer = await AskLeaderAsync(new ProxyMessage { Executed = true }, Brief);
        if (answer is not { Executed: { } executed } || cluster.Gate.Term != link.Term)
        {
            return false;
        }

        link.Server.Committed(executed.UnbrokenEnd(link.Server.Uuid) ?? 0);
        return true;
    }

    public async Task<bool> GenerateIdsAsync(IReadOnlyList<InsertTarget> inserts) =>
        await AskLeaderAsync(new ProxyMessage { Inserts = inserts }) is { GenerateIds: true };

    /// <summary>Updates the list of hidden state and <see cref="Code"/>. False: the leader's agent did not answer.</summary>
    public async Task<bool> UpdateAsync()
    {
        var listing = _listing.NextAsync(ListAsync);
        var indexing = UpdateCodeAsync();
        var answered = await Task.WhenAll(listing, indexing);
        return answered is [true, true];
    }

    /// <summary>False: the leader's agent did not answer. One that answers may be unable to tell.</summary>
    public Task<bool> UpdateCodeAsync() => _indexing.NextAsync(IndexAsync);

    /// <summary>
    /// Before a login. Code that came and went while this proxy was idle would count against a new session, and on a link's source it shows
    /// only from the first index on.
    /// </summary>
    public Task AwaitRecentCodeAsync(bool isNewSession)
    {
        var isOld = isNewSession && Clock.Now - CodeAt >= 2 * SessionProxy.Heartbeat;
        return isOld || (cluster.Gate.LeadsToSource && !_source.HasCounts) ? UpdateCodeAsync().WaitAsync(Brief) : Task.CompletedTask;
    }

    /// <summary>
    /// Waits until <see cref="Code"/> has all that exists now on this connection's server. False: its agent has not told in time. Throws
    /// <see cref="WireEndedException"/> if that server no longer leads.
    /// </summary>
    public async Task<bool> RenewCodeAsync(BackendConnection link)
    {
        for (var asked = Clock.Now; Clock.Now - asked < Patient; await Task.Delay(AskAgainAfter))
        {
            _ = await UpdateCodeAsync();
            var gate = cluster.Gate;

            // A link's source has no agent, and must also serve without the cluster.
            if (CodeAt >= asked || gate.LeadsToSource)
            {
                return true;
            }

            if (gate.Term != link.Term || gate.Closing.IsCancellationRequested)
            {
                throw new WireEndedException(link.Wire);
            }
        }

        return false;
    }

    /// <summary>Lets followers read their stored code, so that sessions do not wait for that after a crash.</summary>
    public void PrepareFollowers()
    {
        foreach (var link in cluster.Links.Where(l => l.Notice?.Node != cluster.Gate.Leader?.Node))
        {
            _ = link.AskAsync(new ProxyMessage { Code = Code.Version });
        }
    }

    /// <summary>Null: no leader can tell yet what was committed in this term.</summary>
    private AgentConnection? EstablishedLeaderAfter(long term)
    {
        var leader = cluster.LinkOf(cluster.Gate.Leader);
        if (leader is not { Notice.Route: { Established: true } route })
        {
            return null;
        }

        if (route.Epoch <= SessionTerms.EpochOf(term))
        {
            return null;
        }

        return SessionTerms.StayInCluster(term, cluster.TermOf(leader)) ? leader : null;
    }

    private async Task<bool> ListAsync()
    {
        var asked = Clock.Now;
        var answer = await AskLeaderAsync(new ProxyMessage { Hidden = true });
        CannotList = answer is { Hidden: null };
        if (answer is { Hidden: { } hidden })
        {
            cluster.Server(hidden.ServerUuid).Listed(hidden, asked);
        }

        return answer is not null;
    }

    private async Task<bool> IndexAsync()
    {
        var asked = Clock.Now;
        var answer = await AskLeaderAsync(new ProxyMessage { Code = Code.Version, CodeSince = _codeAsOf });
        if (answer is { Code: { } code })
        {
            var index = code.Objects is null ? Code : new CodeIndex(code.Version, code.Objects);
            Gone = Gone.Append(Code, CodeAt, index, _source.Passed(answer.SourceStatements, asked) ?? answer.PassedCode);
            Code = index;
            _codeAsOf = answer.CodeAsOf;
            Interlocked.MemoryBarrier();
            CodeAt = asked;
        }

        return answer is not null;
    }

    private async Task<AgentMessage?> AskLeaderAsync(
        ProxyMessage question, TimeSpan? timeout = null)
    {
        var gate = cluster.Gate;
        if (cluster.LinkOf(gate.Leader) is not { } leader)
        {
            return null;
        }

        return await leader.AskAsync(question, timeout, gate.Closing);
    }

    /// <summary>While the leader's agent is away, a follower's answers.</summary>
    private async Task<T?> AskAnyAsync<T>(
        ProxyMessage question, Func<AgentMessage, T?> part, TimeSpan? timeout = null)
        where T : class
    {
        var gate = cluster.Gate;
        var current = cluster.Links.Where(l => cluster.TermOf(l) >= gate.Term);
        foreach (var link in current.OrderBy(l => l.Notice?.Node != gate.Leader?.Node))
        {
            var answer = await link.AskAsync(question, timeout);
            if (answer is not null && part(answer) is { } found)
            {
                return found;
            }
        }

        return null;
    }
}
