using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Serialization;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// A client's session that something waits for. The values in its statement are left out, because they may be confidential.
/// </summary>
/// <param name="Doing">The statement that runs, or that the session is idle.</param>
/// <param name="Milliseconds">How long the session has been in that state.</param>
public sealed record ClientSession(long Id, string Account, string Doing, long Milliseconds)
{
    // This text is sent in place of the account.
    private const string Prepared = "prepared XA transaction";

    /// <summary>
    /// The session keeps its server from becoming read-only: it runs a statement that writes, or holds LOCK TABLES … WRITE.
    /// </summary>
    public bool KeepsWritable { get; init; }

    /// <summary>A prepared XA transaction has no session, and stays prepared on the next leader.</summary>
    public static ClientSession OfPrepared(string xid, long milliseconds) =>
        new(0, Prepared, xid, milliseconds);

    public bool IsPrepared() => Id == 0 && Account == Prepared;

    public override string ToString()
    {
        var time = string.Create(CultureInfo.InvariantCulture, $"{Milliseconds / 1000.0:0.#} s");
        if (IsPrepared())
        {
            var age = Milliseconds > 0 ? $", for at least {time}" : "";
            return $"the {Prepared} {Quoted.Of(Doing)}{age}";
        }

        var who = Quoted.Of($"{Account}: {Doing}");
        return string.Create(CultureInfo.InvariantCulture, $"session {Id} of {who}, for {time}");
    }
}

/// <summary>A large commit. All other commits wait until the followers have received it.</summary>
public sealed record LargeCommit(ClientSession Session, long Rows)
{
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"all commits wait while followers receive one with {Rows:N0} changed rows ({Session});"
        + $" max_binlog_cache_size limits the size of a transaction");
}

/// <summary>How long a switchover waits for clients that delay it, and what happens then.</summary>
/// <param name="WaitMilliseconds">
/// The switchover also waits for open transactions, up to this time. Null: it waits only for sessions that keep the leader writable, up to
/// <see cref="BlockingSessions.StatementTimeout"/>.
/// </param>
/// <param name="Force">After that time the sessions are ended. Otherwise the switchover is dropped.</param>
public sealed record ClientGrace(long? WaitMilliseconds, bool Force)
{
    public static readonly ClientGrace None = new(null, false);

    /// <summary>See <see cref="IInterruptsClients.WritersOnly"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool WritersOnly { get; init; }

    [JsonPropertyName("patience")]
    public TimeSpan Timeout => WaitMilliseconds switch
    {
        { } wait => TimeSpan.FromMilliseconds(wait),
        null => Force ? TimeSpan.Zero : BlockingSessions.StatementTimeout,
    };

    public static ClientGrace Of(OperatorRequest request) =>
        request is IInterruptsClients options
            ? new ClientGrace(options.WaitMilliseconds, options.Force) { WritersOnly = options.WritersOnly }
            : None;

    /// <summary>How long a restart or a clone waits for the clients of its server.</summary>
    public TimeSpan BeforeRestart() => TimeSpan.FromMilliseconds(WaitMilliseconds ?? 0);

    /// <summary>Why a restart or a clone is refused after that time; empty: it proceeds.</summary>
    /// <param name="atWork">See <see cref="MemberReport.AtWork"/>.</param>
    public ImmutableArray<Reason> AgainstRestart(string? atWork)
    {
        if (atWork is null || WaitMilliseconds is null || Force)
        {
            return [];
        }

        return [new Reason(
            RequestCodes.ClientsInTheWay,
            $"clients are busy: {atWork}. A longer --grace gives them more time, --force ends them")];
    }

    /// <summary>Whether the switchover waits for this session.</summary>
    public bool WaitsFor(ClientSession session) =>
        session.KeepsWritable || WaitMilliseconds is not null;
}
