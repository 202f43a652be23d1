using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using MySqlHa.Model;

namespace MySqlHa.Sessions;

/// <summary>Logs one session in at leaders: first for the client, then after each change, where it restores the session's state.</summary>
internal sealed class SessionLogin(SessionProxy proxy, Wire client, LoginRequest request, byte[] password) : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);
    private static readonly string[] Identity = ["@@server_uuid", "@@global.gtid_executed", "@@read_only", "CURRENT_USER()"];
    private static readonly string FirstQuery = ServerLink.Select(
    [
        .. Identity, "USER()", "DATABASE()", "@@max_allowed_packet", "@@wait_timeout", "@@completion_type",
        .. SessionSettings.CharacterSets.Select(name => $"@@{name}"),
    ]);

    private readonly KeptPassword _kept = KeptPassword.Of(request.User, password);
    private (NodeId Node, Task<ServerLink?> Link)? _spare;
    private string _cluster = "";

    public LoginRequest Request { get; set; } = request;

    /// <summary>The account that the server chose; null: the client is not logged in yet.</summary>
    public string? Account { get; private set; }

    public long LongestCommand { get; private set; } = Packet.Longest;

    public long WaitTimeout { get; private set; } = int.MaxValue;

    /// <summary>Why the last attempt failed.</summary>
    public string Problem { get; private set; } = "";

    /// <summary>Completes when no login at the next leader is under way.</summary>
    public Task Prepared { get; private set; } = Task.CompletedTask;

    private LoginRequest ForServer => Request with { Capabilities = Request.Capabilities | Capabilities.OfProxy };

    /// <summary>Null: the leader does not serve now. Throws <see cref="RefusedException"/> if it refuses this session.</summary>
    /// <param name="state">Null: only find out whether the leader serves.</param>
    public async Task<ServerLink?> AttachAsync(Gate gate, SessionState? state)
    {
        ServerLink? spare = null;
        if (_spare is var (node, early) && node == gate.Leader!.Node)
        {
            (spare, _spare) = (await early, null);
        }

        return await OpenAsync(gate.Leader!, spare, async link =>
        {
            if (Account is null)
            {
                return await LoginFirstAsync(link, gate, state!);
            }

            await (gate.Cluster != _cluster ? throw new SessionClosedException(CloseReasons.Refused)
                : spare is null ? LoginAgainAsync(link) : Task.CompletedTask);
            return await IdentifyAsync(state is null ? link : Restore(link, state), gate.Epoch);
        }, gate.Closing);
    }

    /// <summary>Reads which server this is and what it has committed. False: it is read-only.</summary>
    public async Task<bool> IdentifyAsync(ServerLink link, long epoch)
    {
        var result = await link.Add(ServerLink.Select(Identity)).RunAsync();
        return result.Text(3) == Account ? Identify(link, epoch, result) : throw new SessionClosedException(CloseReasons.Refused);
    }

    /// <summary>Logs in at the next leader in the background.</summary>
    public void Prepare(RouteTarget next, CancellationToken closing)
    {
        if (_spare?.Node != next.Node)
        {
            KeepSpareFor(null);
            _spare = (next.Node, Task.Run(() => LoginEarlyAsync(next, closing), CancellationToken.None));
            Prepared = _spare.Value.Link;
        }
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

    private ServerLink Restore(ServerLink link, SessionState state)
    {
        if (state.Role is { } role)
        {
            link.Add(CommandCode.Query, role);
        }

        if (ForServer.Capabilities != link.Capabilities)
        {
            link.Add(CommandCode.SetOption, [Request.Capabilities.HasFlag(Capabilities.MultiStatements) ? (byte)0 : (byte)1, 0]);
        }

        state.Settings.AddTo(link, state.Values.Assignments.Append(SessionState.TrackersOn));
        foreach (var statement in state.Characteristics.Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            link.Add(statement);
        }

        return link;
    }

    private async Task<ServerLink?> LoginEarlyAsync(RouteTarget next, CancellationToken closing)
    {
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
    }

    private async Task<ServerLink?> OpenAsync(
        RouteTarget target, ServerLink? link, Func<ServerLink, Task<bool>> setUp, CancellationToken ends)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(ends);
        var serves = false;
        var queue = Account is null ? proxy.FirstLogins : proxy.Logins;
        var turn = link is null ? queue : null;
        await (turn?.WaitAsync(CancellationToken.None) ?? Task.CompletedTask);
        limit.CancelAfter(Timeout);
        try
        {
            link ??= await ServerLink.ConnectAsync(target, limit.Token);
            await using var abort = limit.Token.Register(link.Wire.Abort);
            serves = await setUp(link);
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException or AuthenticationException
            or RefusedException { Error.Number: SqlError.Offline or SqlError.Shutdown or SqlError.Interrupted }
            or RefusedException { Error.SaysReadOnly: true }
            || (Account is not null && e is RefusedException { Error.Number: SqlError.TooManyConnections }))
        {
            Problem = $"{target.Name}: {e.Message}";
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

    private Task LoginAgainAsync(ServerLink link) => _kept.LoginAgainAsync(
        link.Target.Node, () => link.LoginAsync(ForServer with { Schema = [] }, _kept.Password, proxy.Cluster.TlsFor(link.Target)));

    private async Task<bool> LoginFirstAsync(ServerLink link, Gate gate, SessionState state)
    {
        // This comes first, so that a client from a refused address can neither try passwords nor lock the account.
        if (!await AdmitAsync(link, link.Wire.Local!))
        {
            return false;
        }

        var ok = await link.LoginAsync(ForServer, _kept.Password, proxy.Cluster.TlsFor(link.Target));
        _kept.Confirm();
        (proxy.Greeting, _cluster, link.Epoch) = (link.Greeting, gate.Cluster, gate.Epoch);
        Result result;
        try
        {
            result = await link.Add($"SET {SessionState.TrackersOn}").Add(FirstQuery).RunAsync();
        }
        catch (RefusedException e) when (e.Error.Number == SqlError.PasswordExpired)
        {
            (Account, state.IsUntracked, state.Status) = (Request.UserName, true, OkPacket.Read(ok).Status & ServerStatus.OfSession);
            return true;
        }

        // Behind NAT, the server sees another address than the proxy's own.
        if (!Identify(link, gate.Epoch, result) || (IPAddress.TryParse(result.Text(4).Split('@')[^1], out var seen)
            && !seen.Equals(link.Wire.Local) && !await AdmitAsync(link, seen)))
        {
            return false;
        }

        (Account, state.Chains) = (result.Text(3), result.Text(8) != "NO_CHAIN");
        LongestCommand = long.Parse(result.Text(6), CultureInfo.InvariantCulture);
        WaitTimeout = long.Parse(result.Text(7), CultureInfo.InvariantCulture);
        state.Status = OkPacket.Read(result.Ok).Status & ServerStatus.OfSession;
        state.Settings = SessionSettings.CharacterSets.Index()
            .Aggregate(new SessionSettings(result.Text(5), []), (settings, name) => settings.With(name.Item, result.Text(9 + name.Index)));
        return true;
    }

    private bool Identify(ServerLink link, long epoch, Result result)
    {
        // A node's server_uuid can change with a crash, so it is read on each connection.
        (link.Epoch, link.Server, link.Executed) = (epoch, proxy.Cluster.Server(result.Text(0)), GtidSet.Parse(result.Text(1)));
        if (result.Text(2) != "0")
        {
            Problem = $"{link.Target.Name} is read-only";
            return false;
        }

        link.Server.Committed(link.Executed.UnbrokenEnd(link.Server.Uuid) ?? 0);
        return true;
    }

    /// <summary>Throws if the server would refuse the client from its own address, or without TLS. False: no agent can tell now.</summary>
    private async Task<bool> AdmitAsync(ServerLink link, IPAddress proxyAddress)
    {
        var isLocal = client.Remote is null || IPAddress.IsLoopback(client.Remote);
        var isSecure = client.IsSecure || (isLocal && proxy.Options.TrustsLocalClients);
        // A local client would reach another machine from the same address as the proxy.
        var from = client.Remote is null || (isLocal && !IPAddress.IsLoopback(link.Wire.Remote!)) ? proxyAddress : client.Remote;
        if (isSecure && from.Equals(proxyAddress))
        {
            return true;
        }

        switch (await proxy.Cluster.AdmitAsync(new AdmissionQuestion(Request.UserName, $"{from}", $"{proxyAddress}", !isSecure)))
        {
            case null:
                Problem = "no agent can check the account";
                return false;
            case { SameAccount: false }:
                throw new RefusedException(
                    SqlError.Of(SqlError.AccessDenied, "28000", $"Access denied for user '{Request.UserName}'@'{from}'"
                    + "; an account that is limited by host or certificate needs a proxy beside the application, or a direct connection"));
            case { NeedsTls: true } when !isSecure:
                throw new RefusedException(SqlError.NeedsTls);
            default:
                return true;
        }
    }
}
