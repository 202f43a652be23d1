using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>
/// Logs one session in at leaders: first for the client, then after each change, where it restores the session's state. In a drain it logs
/// in early, and keeps that connection as a spare. A later login counts only if the server chooses the same account, is writable, and has
/// the commits of the last one (<see cref="Gate.Lineage"/>).
/// </summary>
internal sealed class SessionLogin(
    SessionProxy proxy, Wire client, SessionThread thread, LoginRequest request, Credential password) : IDisposable
{
    /// <summary>For one login with its restored state. It begins with the login's turn, so a long queue times nobody out.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>For so long idle sessions log in at the next leader. The others follow after the switchover.</summary>
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(2);

    private readonly KeptPassword _kept = KeptPassword.Of(request.User, password);
    private (NodeId Node, Task<BackendConnection?> Link)? _spare;
    private long _lineage;
    private LinkSide? _side;
    private AccountFacts _facts = AccountFacts.Unknown;

    public LoginRequest Request { get; set; } = request;

    /// <summary>The account that the server chose; null: the client is not logged in yet.</summary>
    public string? Account { get; private set; }

    public long LongestCommand { get; private set; } = Packet.Longest;

    public long FirstTerm { get; set; } = long.MaxValue;

    public ClientJob Job => field ??= ClientOrigin.JobOf(client, Request);

    /// <summary>The error of the last attempt, if the leader had no connection left.</summary>
    public SqlError? NoRoom { get; private set; }

    /// <summary>Why the last attempt failed.</summary>
    public string Problem { get; private set; } = "";

    /// <summary>The last login at a next leader. Its result is null if it has failed.</summary>
    public Task<BackendConnection?> Prepared { get; private set; } = Task.FromResult<BackendConnection?>(null);

    /// <summary>Is 0 on a leader. A standby's leader has read_only, and only its followers have super_read_only.</summary>
    private string Closed => proxy.Cluster.Gate.ReadOnly ? "@@super_read_only" : "@@read_only";

    private string[] Identity => ["@@server_uuid", "@@global.gtid_executed", Closed, "CURRENT_USER()"];

    private string FirstQuery => BackendConnection.Select(
        [.. Identity, "USER()", "DATABASE()", "@@max_allowed_packet", "CURRENT_ROLE()", LinkSide.SystemZoneQuery]);

    private LoginRequest ForServer =>
        Request with { Capabilities = Request.Capabilities | Capabilities.OfProxy };

    /// <summary>Null: the leader does not serve now. Throws <see cref="RefusedException"/> if it refuses this session.</summary>
    /// <param name="state">Null: only find out whether the leader serves.</param>
    /// <param name="holdsLocks">See <see cref="StateRestorer.AddCommands"/>.</param>
    public async Task<BackendConnection?> AttachAsync(
        Gate gate, SessionState? state, bool holdsLocks = false)
    {
        BackendConnection? spare = null;
        if (Account is null)
        {
            spare = proxy.FreeLinks.Take(KindIn(gate.Term));
        }

        if (_spare is var (node, early) && node == gate.Leader!.Node)
        {
            spare = await early;
            _spare = null;
        }

        return await OpenAsync(gate.Leader!, spare, SetUpAsync, gate.Closing);

        async Task<bool> SetUpAsync(BackendConnection link)
        {
            if (Account is null)
            {
                return await LoginFirstAsync(link, gate, state!);
            }

            if (gate.Lineage != _lineage)
            {
                throw new SessionClosedException(CloseReasons.Refused);
            }

            if (spare is null)
            {
                await LoginAgainAsync(link);
            }

            if (state is null)
            {
                return await IdentifyAsync(link, gate.Term);
            }

            return await RestoreAsync(link, gate.Term, state, holdsLocks);
        }
    }

    /// <summary>Reads which server this is and what it has committed. False: it does not serve as the leader.</summary>
    public async Task<bool> IdentifyAsync(BackendConnection link, long term)
    {
        var result = await link.Add(BackendConnection.Select(Identity)).RunAsync();
        return Identify(link, term, result);
    }

    /// <summary>Logs in at the next leader in the background, which also keeps one of its connections for the session.</summary>
    public void Prepare(RouteTarget next, bool isIdle, CancellationToken closing)
    {
        if (_spare?.Node != next.Node || Prepared is { IsCompleted: true, Result: null })
        {
            KeepSpareFor(null);
            Prepared = Task.Run(() => LoginEarlyAsync(next, isIdle, closing), CancellationToken.None);
            _spare = (next.Node, Prepared);
        }
    }

    /// <summary>Ends the session on the server. True: the connection is kept for another client.</summary>
    public async Task<bool> LogOutAsync(BackendConnection link, bool isPinned)
    {
        // The server applies these flags only to the first session of a connection.
        var hasFlags = (Request.Capabilities & Capabilities.ChangeDefaults) != 0;
        var kind = KindIn(link.Term);
        var isReusable = !hasFlags && !isPinned && _facts.MayReuseLinks;
        if (!isReusable || !proxy.FreeLinks.Wants(kind))
        {
            await link.QuitAsync();
            return false;
        }

        try
        {
            // The reset releases the session's locks now. A change of user would keep its roles.
            _ = await link.Add(CommandCode.ResetConnection).Add("SET ROLE NONE").RunAsync();
        }
        catch (Exception e) when (e is WireEndedException or RefusedException)
        {
            return false;
        }

        _ = proxy.FreeLinks.KeepAsync(kind, link);
        return true;
    }

    public void KeepSpareFor(NodeId? node)
    {
        if (_spare is var (at, link) && at != node)
        {
            _spare = null;
            _ = link.ContinueWith(done => done.Result?.Dispose(), TaskScheduler.Default);
        }
    }

    public void Dispose()
    {
        KeepSpareFor(null);
        _kept.Dispose();
    }

    /// <summary>The audit knows one address for each connection.</summary>
    private string KindIn(long term) =>
        $"{term} {(uint)Request.Capabilities} {_kept.Key} {(proxy.Agents.AreAuditing ? client.Remote : null)}";

    private async Task<bool> RestoreAsync(
        BackendConnection link, long term, SessionState state, bool holdsLocks)
    {
        if (_side!.IsSource != link.Target.IsSource())
        {
            var otherSideServes = await IdentifyAsync(link, term);
            if (!otherSideServes)
            {
                return false;
            }

            _side = await _side.CrossAsync(link, state);
        }

        var allowsSeveral = Request.Capabilities.HasFlag(Capabilities.MultiStatements);
        if (link.AllowsSeveralStatements != allowsSeveral)
        {
            link.AllowsSeveralStatements = allowsSeveral;
            link.AddOption();
        }

        link.Add(BackendConnection.Select(Identity));
        var restorer = new StateRestorer(link, state);
        restorer.AddCommands(holdsLocks);
        var results = await link.RunAllAsync(tolerated: SqlError.UnknownSchema);
        var isWritable = Identify(link, term, results[0]);
        if (!isWritable)
        {
            return false;
        }

        await restorer.CheckAsync(results[1..]);
        return true;
    }

    private async Task<BackendConnection?> LoginEarlyAsync(
        RouteTarget next, bool isIdle, CancellationToken closing)
    {
        if (isIdle)
        {
            var hasTurn = await proxy.Turns.IdleLogins.WaitAsync(IdleTime, CancellationToken.None);
            if (!hasTurn)
            {
                return null;
            }
        }

        try
        {
            return await OpenAsync(next, null, async link =>
            {
                await LoginAgainAsync(link);
                return true;
            }, closing);
        }
        catch (RefusedException)
        {
            return null;
        }
        finally
        {
            if (isIdle)
            {
                _ = proxy.Turns.IdleLogins.Release();
            }
        }
    }

    private async Task<BackendConnection?> OpenAsync(
        RouteTarget target, BackendConnection? link, Func<BackendConnection, Task<bool>> setUp, CancellationToken ends)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(ends);
        var serves = false;
        var queue = Account is null ? proxy.Turns.FirstLogins : proxy.Turns.Logins;
        var turn = link is null ? queue : null;
        if (turn is not null)
        {
            await turn.WaitAsync(CancellationToken.None);
        }

        limit.CancelAfter(Timeout);
        try
        {
            link ??= await BackendConnection.ConnectAsync(target, thread, limit.Token);
            await using var abort = limit.Token.Register(link.Wire.Abort);
            ClientOrigin.Name(proxy, client, link);
            link.SparesQuota = _facts.LimitQueries;
            NoRoom = null;
            serves = await setUp(link);
        }
        catch (Exception e) when (IsTemporary(e, target))
        {
            Problem = $"{target.Name}: {e.Message}";
            var error = (e as RefusedException)?.Error;
            NoRoom = error?.Number == SqlError.TooManyConnections ? error : null;
        }
        finally
        {
            _ = turn?.Release();
            if (!serves)
            {
                link?.Dispose();
            }
        }

        return serves ? link : null;
    }

    private bool IsTemporary(Exception failure, RouteTarget target) => failure switch
    {
        IOException or SocketException => true,
        OperationCanceledException or AuthenticationException => true,
        RefusedException refused => IsTemporary(refused.Error, target),
        _ => false,
    };

    private bool IsTemporary(SqlError error, RouteTarget target) => error.Number switch
    {
        SqlError.Offline or SqlError.Shutdown or SqlError.Interrupted => true,
        SqlError.AccountLocked => target.IsSource() && !proxy.Cluster.Gate.IsOpen,
        SqlError.TooManyConnections => Account is not null,
        _ => error.SaysReadOnly,
    };

    private Task<byte[]> LoginAsync(BackendConnection link, LoginRequest login) =>
        link.LoginAsync(login, _kept.Password, proxy.Cluster.TlsFor(link.Target));

    private Task LoginAgainAsync(BackendConnection link) => _kept.LoginAgainAsync(
        link.Target.Node, () => LoginAsync(link, ForServer with { Schema = [] }));

    private async Task<bool> LoginFirstAsync(BackendConnection link, Gate gate, SessionState state)
    {
        // This comes first, so that a client from a refused address can neither try passwords nor lock the account.
        var isAdmitted = await AdmitAsync(link, link.Wire.Local!);
        if (!isAdmitted)
        {
            return false;
        }

        var ok = await LoginAsync(link, ForServer);
        _kept.Confirm();
        proxy.Greeting = link.Greeting;
        _lineage = gate.Lineage;
        link.Term = gate.Term;
        _facts = await proxy.Agents.AccountAsync(Request.UserName);
        link.SparesQuota = _facts.LimitQueries;
        Result result;
        try
        {
            // This order leaves FOUND_ROWS() and ROW_COUNT() at 0, as after a login.
            link.Add(FirstQuery).Add("SELECT 0 LIMIT 0").Add($"SET {SessionState.TrackersOn}");
            var results = await link.RunAllAsync();
            result = results[0];
        }
        catch (RefusedException e) when (e.Error.Number == SqlError.PasswordExpired)
        {
            state.Status = OkPacket.Read(ok).Status & ServerStatus.OfSession;
            state.IsUntracked = true;
            Account = Request.UserName;
            return true;
        }

        var isWritable = Identify(link, gate.Term, result);
        if (!isWritable)
        {
            return false;
        }

        // Behind NAT, the server sees another address than the proxy's own.
        var host = result.Text(4).Split('@')[^1];
        if (IPAddress.TryParse(host, out var translated) && !translated.Equals(link.Wire.Local))
        {
            isAdmitted = await AdmitAsync(link, translated);
            if (!isAdmitted)
            {
                return false;
            }
        }

        LongestCommand = long.Parse(result.Text(6), CultureInfo.InvariantCulture);
        state.Status = OkPacket.Read(result.Ok).Status & ServerStatus.OfSession;
        state.Context.Schema = result.Text(5);
        state.Context.Roles = result.Text(7);
        _side = new LinkSide(link.Target.IsSource(), result.Text(7), result.Text(8));
        await proxy.Defaults.InheritAsync(link, state, Request);
        Account = result.Text(3);
        return true;
    }

    private bool Identify(BackendConnection link, long term, Result result)
    {
        if (Account is not null && result.Text(3) != Account)
        {
            throw new SessionClosedException(CloseReasons.Refused);
        }

        // A node's server_uuid can change with a crash, so it is read on each connection.
        link.Term = term;
        link.Server = proxy.Cluster.Server(result.Text(0));
        link.Executed = GtidSet.Parse(result.Text(1));
        if (result.Text(2) != "0")
        {
            Problem = $"{link.Target.Name} is read-only";
            return false;
        }

        link.Server.Committed(link.Executed.UnbrokenEnd(link.Server.Uuid) ?? 0);
        return true;
    }

    private async Task<bool> AdmitAsync(BackendConnection link, IPAddress proxyAddress)
    {
        var isAdmitted = await ClientOrigin.AdmitAsync(proxy, client, Request.UserName, link, proxyAddress);
        if (!isAdmitted)
        {
            Problem = "no agent can check the account";
        }

        return isAdmitted;
    }
}
