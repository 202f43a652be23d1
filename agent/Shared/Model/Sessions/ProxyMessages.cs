using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace MySqlHa.Model;

/// <summary>A message from a session proxy to an agent. It has a report or one question.</summary>
public sealed record ProxyMessage
{
    public ProxyReport? Report { get; init; }

    /// <summary>The number of the question, which its answer repeats.</summary>
    public long Call { get; init; }

    public AdmissionQuestion? Admission { get; init; }

    public OutcomeQuestion? Outcome { get; init; }

    /// <summary>Asks for <see cref="AgentMessage.Hidden"/>.</summary>
    public bool Hidden { get; init; }

    /// <summary>Asks for <see cref="AgentMessage.Code"/>, and names the version that the proxy has.</summary>
    public string? Code { get; init; }

    /// <summary>With <see cref="Code"/>: the last <see cref="AgentMessage.CodeAsOf"/>. Asks for the code that has passed since.</summary>
    public GtidSet? CodeSince { get; init; }

    /// <summary>R19: asks for <see cref="AgentMessage.Executed"/>.</summary>
    public bool Executed { get; init; }

    /// <summary>Asks whether each of these generates an AUTO_INCREMENT value.</summary>
    public IReadOnlyList<InsertTarget>? Inserts { get; init; }

    public AccountQuestion? Account { get; init; }

    /// <summary>Asks for an event.</summary>
    public SuspectStatement? Suspect { get; init; }

    /// <summary>For an agent with <see cref="AgentNotice.Audits"/>. It gets no answer.</summary>
    public ProxiedClients? Clients { get; init; }
}

/// <summary>A message from an agent to a session proxy: a notice, or an answer. An empty answer means that the agent cannot tell.</summary>
public sealed record AgentMessage
{
    public AgentNotice? Notice { get; init; }

    public long Call { get; init; }

    public Admission? Admission { get; init; }

    public CommitOutcome? Outcome { get; init; }

    public HiddenState? Hidden { get; init; }

    public StoredCode? Code { get; init; }

    /// <summary><see cref="Code"/> was read after these transactions. Null: it is of a link's source.</summary>
    public GtidSet? CodeAsOf { get; init; }

    /// <summary>What the code may do that was created after <see cref="ProxyMessage.CodeSince"/>. Null: none of it is gone.</summary>
    public SqlTraits? PassedCode { get; init; }

    /// <summary>Takes the place of those two for a link's source. It was read after <see cref="Code"/>.</summary>
    public CodeStatements? SourceStatements { get; init; }

    public GtidSet? Executed { get; init; }

    public bool? GenerateIds { get; init; }

    public AccountFacts? Account { get; init; }

    /// <summary>The agent has taken <see cref="ProxyMessage.Suspect"/>.</summary>
    public bool? IsNoted { get; init; }
}

/// <summary>Sent at each change of the route, and every second.</summary>
/// <param name="Authority">The cluster's certificate authorities, as PEM.</param>
/// <param name="OwnersCertificate">The SHA-256 of the certificate of this node's mysqld, if that is not the cluster's; else empty.</param>
/// <param name="Newest">The number of the newest transaction that was committed with <paramref name="ServerUuid"/>.</param>
public sealed record AgentNotice(
    NodeId Node, SessionRoute Route, IReadOnlyList<NodeAddress> Members, string Authority, string OwnersCertificate, string ServerUuid,
    long Newest)
{
    public IReadOnlyList<LockClaims>? Locks { get; init; }

    /// <summary>The certificates that verify a link's source, as PEM; empty: it is not verified; null: as before.</summary>
    public string? SourceAuthority { get; init; }

    /// <summary>Null: the node has not led since its agent started.</summary>
    public LeaderLife? Life { get; init; }

    /// <summary>The agent wants to know who is behind each connection to a server.</summary>
    public bool Audits { get; init; }
}

/// <summary>Sent when a step of a drain is done, and every second.</summary>
/// <param name="Node">The id of the proxy's node; empty: it runs beside an application.</param>
/// <param name="Round">The last step of the receiving agent that is done.</param>
/// <param name="Pinned">Describes the first of the sessions that cannot move.</param>
public sealed record ProxyReport(Guid Run, string Node, long Round, SessionProxyView View, IReadOnlyList<string> Pinned)
{
    /// <summary>Names the replaced libraries that it uses. The agent cannot inspect a proxy, which protects its memory.</summary>
    public string? Replaced { get; init; }

    public LockClaims? Locks { get; init; }

    /// <summary>Describes the first of the sessions whose transaction is longer than a hold.</summary>
    public IReadOnlyList<string>? Open { get; init; }

    public long OpenCount { get; init; }
}

/// <param name="Name">The node's name, or the host name and address of a proxy beside an application.</param>
/// <param name="Pinned">How many sessions a change of leader would close now.</param>
/// <param name="Closed">Sessions that the proxy closed, by reason.</param>
/// <param name="Interrupted">Commands and transactions whose server was lost, by what became of them.</param>
public sealed record SessionProxyView(
    string Name, int Port, long Clients, long Pinned, long Moved, ImmutableSortedDictionary<string, long> Closed,
    ImmutableSortedDictionary<string, long> Interrupted);

/// <summary>Whether a login from the proxy's address stands for one from the client's.</summary>
/// <param name="Insecure">The client uses no TLS, so it is refused if that is needed.</param>
public sealed record AdmissionQuestion(string User, string Client, string Proxy, bool Insecure = false);

/// <param name="SameAccount">The server would choose the same account for both addresses.</param>
public sealed record Admission(bool SameAccount, bool NeedsTls);

/// <param name="Nonce">With <paramref name="Proof"/>: a client's login by mysql_native_password.</param>
public sealed record AccountQuestion(string User, byte[]? Nonce = null, byte[]? Proof = null);

/// <summary>Describes the accounts of one name.</summary>
/// <param name="AreNative">All use mysql_native_password.</param>
/// <param name="LimitQueries">One has MAX_QUERIES_PER_HOUR.</param>
/// <param name="NativeSecret">The SHA-1 of the password, if the question's proof is right.</param>
/// <param name="MayReuseLinks">No limit of connections and no init_connect applies to them.</param>
public sealed record AccountFacts(bool AreNative, bool LimitQueries, bool MayReuseLinks, byte[]? NativeSecret = null)
{
    public static readonly AccountFacts Unknown = new(AreNative: false, LimitQueries: false, MayReuseLinks: false);
}

/// <summary>R19: whether a lost connection has committed anything after its mark.</summary>
/// <param name="Epoch">The epoch that the proxy knew when it read <paramref name="Executed"/>. The server's may have been later.</param>
/// <param name="Executed">The server's transactions, read on this connection.</param>
/// <param name="Mark">The number of a transaction of this server that was committed before the command was sent.</param>
/// <param name="Age">The time since the connection was opened.</param>
public sealed record OutcomeQuestion(long Epoch, string ServerUuid, GtidSet Executed, uint Connection, long Mark, TimeSpan Age);

/// <summary>A statement that may have killed its server.</summary>
/// <param name="Shape">The statement without its values.</param>
/// <param name="Why">See <see cref="ResendRule.Explain"/>.</param>
public sealed record SuspectStatement(string Shape, string Account, string Client, string Server, string Why);

public enum CommitOutcome
{
    Unknown,
    NotCommitted,
    Committed,
}

/// <summary>The session state that a server does not report to its clients, by connection id.</summary>
/// <param name="Objects">Sessions with a temporary table, a statement prepared as text, or a lock on the whole server.</param>
public sealed record HiddenState(string ServerUuid, HashSet<uint> Locks, HashSet<uint> Objects, Dictionary<uint, string[]> Variables)
{
    /// <summary>The names of the locks that GET_LOCK took.</summary>
    public Dictionary<uint, string[]>? LockNames { get; init; }

    /// <summary>The names of the locks that a session waits for.</summary>
    public HashSet<string>? AwaitedLocks { get; init; }

    /// <summary>The server is a link's source. It allows temporary tables of other engines than InnoDB, which nothing lists.</summary>
    public bool MayLackObjects { get; init; }
}

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    Converters = [typeof(CamelCaseEnum<DrainStep>), typeof(CamelCaseEnum<DrainWait>), typeof(CamelCaseEnum<CommitOutcome>)])]
[JsonSerializable(typeof(ProxyMessage))]
[JsonSerializable(typeof(AgentMessage))]
public sealed partial class ProxyJson : JsonSerializerContext;
