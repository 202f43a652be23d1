using System.Security.Authentication;
using System.Text;
using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>
/// One client: its greeting, TLS, its login, and then its commands. A change of user goes back to the login. It takes one command at a
/// time, also from drivers that send several at once, so a lost server leaves at most one outcome to find.
/// One task does all that, and also moves the session. Other threads use only the members that say so, so its state needs no lock.
/// </summary>
/// <param name="id">The connection id that the client knows, which stays the same on all servers.</param>
internal sealed class ProxySession(SessionProxy proxy, Wire client, SessionThread thread, uint id)
{
    /// <summary>The ids of proxies' sessions begin here, above those of servers.</summary>
    public const int FirstId = 1 << 30;

    private const string IdAttribute = "mysqlha_session";

    private const int BadHandshake = 1043;
    private const int UnknownStatement = 1243;

    /// <summary>Clients that stall in their handshakes must not take all turns until they time out.</summary>
    private static readonly TimeSpan LongestTurn = TimeSpan.FromSeconds(1);

    private readonly ClientLogin _login = new(proxy, client);
    private readonly PacketWriter _message = new();
    private volatile Attachment? _attachment;

    /// <summary>Null: the client has not given its password yet.</summary>
    public Attachment? Attachment => _attachment;

    public string Address => client.Remote?.ToString() ?? "localhost";

    public override string ToString()
    {
        var connection = _attachment?.Link?.Greeting.Connection ?? id;
        var user = Quoted.Of($"{_attachment?.Login.Request.UserName}@{Address}");
        return $"session {connection} of {user}";
    }

    public async Task RunAsync()
    {
        var greeted = false;
        try
        {
            var greeting = await proxy.GreetingAsync() with { Connection = id };
            greeted = true;
            var request = await InTimeAsync(_login.GreetAsync(greeting));
            request ??= await StartTlsAsync();
            while (request is not null)
            {
                var attachment = await LoginAsync(request);
                request = await ServeAsync(attachment);
            }
        }
        catch (SessionClosedException e)
        {
            await CloseAsync(e.Reason, greeted ? e.Error?.WithState() : e.Error);
            if (e.IsForLostLock)
            {
                await FlushLastAsync();
            }
        }
        catch (RefusedException e)
        {
            if (_attachment?.Login.Account is null)
            {
                await CloseAsync(reason: null, greeted ? e.Error.WithState() : e.Error);
            }
            else
            {
                // An error of the proxy's own command must not be taken for the answer to the client's.
                await CloseAsync(CloseReasons.Refused, error: null, $" (error {e.Error.Number})");
            }
        }
        catch (InvalidDataException e)
        {
            if (_attachment is null)
            {
                var text = $"Bad handshake: {e.Message}; try the read-write port (6446)";
                await CloseAsync(reason: null, SqlError.Of(BadHandshake, "08S01", text));
            }
        }
        catch (Exception e) when (e is IOException or AuthenticationException)
        {
            // The client has gone.
        }
        finally
        {
            _attachment?.Dispose();
        }
    }

    private Task<T> InTimeAsync<T>(Task<T> step) => proxy.Patience.LimitAsync(step, client.Abort);

    /// <summary>The client's time begins with its turn. A slow client continues beside the next one.</summary>
    private async Task<LoginRequest> StartTlsAsync()
    {
        var certificate = proxy.Options.Certificate();
        await proxy.Patience.WaitAsync(proxy.Turns.Handshakes.WaitAsync());
        var handshake = InTimeAsync(_login.StartTlsAsync(certificate));
        Task turn = handshake.WaitAsync(LongestTurn);
        await turn.WithoutThrowing();
        _ = proxy.Turns.Handshakes.Release();
        return await handshake;
    }

    private async Task<Attachment> LoginAsync(LoginRequest request)
    {
        var changesUser = _attachment is not null;
        Interlocked.Exchange(ref _attachment, null)?.Dispose();
        var password = await InTimeAsync(_login.ReadCredentialAsync(request, changesUser));
        var withAttributes = request.With("mysqlha_client", Address).With(IdAttribute, $"{id}");
        var login = new SessionLogin(proxy, client, thread, withAttributes, password);
        var attachment = new Attachment(proxy, client, login);
        // A drain sees this session, or the session sees the drain.
        _ = Interlocked.Exchange(ref _attachment, attachment);
        _ = await attachment.Wait.ReadyAsync(null, Clock.Now + proxy.Options.Wait);
        _login.Accepted(request, password);
        return attachment;
    }

    /// <summary>Returns the request of a client that changes its user; null: the client has left.</summary>
    private async Task<LoginRequest?> ServeAsync(Attachment attachment)
    {
        var runner = new CommandRunner(proxy, client, attachment, this);
        attachment.WriteOk();
        while (true)
        {
            await client.FlushAsync();
            _message.Clear();
            await attachment.ConfirmAsync();
            while (!client.Has(1) && !client.HasEnded && !MustLeave(attachment))
            {
                var hasActed = await attachment.TendAsync(commandWaits: false);
                if (!hasActed)
                {
                    await client.Wakeup.WaitAsync();
                    await attachment.ConfirmAsync();
                }
            }

            if (MustLeave(attachment))
            {
                throw new SessionClosedException(CloseReasons.ProxyStops);
            }

            var fits = await client.ReadAsync(_message, attachment.Login.LongestCommand);
            if (!fits)
            {
                throw new SessionClosedException(null, SqlError.TooLarge);
            }

            var code = (CommandCode)new PacketReader(_message.Written.Span).Byte();
            var isPoolCheck = code is CommandCode.Ping or CommandCode.ResetConnection;
            if (isPoolCheck && proxy.IsLeaving && CanLeave(attachment.State))
            {
                throw new SessionClosedException(CloseReasons.ProxyStops);
            }

            if (code is CommandCode.Quit or CommandCode.ChangeUser)
            {
                await attachment.LogOutAsync();
                return code == CommandCode.Quit
                    ? null
                    : attachment.Login.Request.ChangeUser(_message.Written.Span);
            }

            var command = Parse(code, _message.Written, attachment.State);
            if (command is null)
            {
                continue;
            }

            var sequence = client.Output.Sequence;
            try
            {
                await DispatchAsync(command, attachment, runner);
            }
            catch (SessionClosedException closing)
            {
                await runner.EndAsync(command, sequence, closing);
                throw;
            }
        }
    }

    private ValueTask DispatchAsync(
        ClientCommand command, Attachment attachment, CommandRunner runner)
    {
        if (command.Facts.Kill is { Id: >= FirstId })
        {
            return KillAsync(command, attachment, runner);
        }

        if (command.Code == CommandCode.CloseStatement)
        {
            return CloseStatementAsync(command.Statement!, attachment);
        }

        return runner.RunAsync(command);
    }

    /// <summary>The holder of a lock stays to the end, so that its job's other sessions do not outlast it.</summary>
    private static bool CanLeave(SessionState state) =>
        !state.InTransaction && !state.Hidden.MayHoldLock;

    private bool MustLeave(Attachment attachment) => proxy.IsStopping && CanLeave(attachment.State);

    /// <summary>Null: the command is answered already.</summary>
    private ClientCommand? Parse(CommandCode code, Memory<byte> payload, SessionState state)
    {
        var argument = new PacketReader(payload.Span[1..]);
        switch (code)
        {
            case CommandCode.Query:
                return Of(SqlFacts.Of(argument.Rest, state.Dialect, state.Context.Schema));
            case CommandCode.ProcessKill:
                return Query($"KILL {argument.Fixed(4)}");
            case CommandCode.Execute or CommandCode.LongData or CommandCode.Fetch:
            case CommandCode.CloseStatement or CommandCode.ResetStatement:
                var known = UseStatement(code, (uint)argument.Fixed(4), state);
                if (known is null)
                {
                    return null;
                }

                if (code != CommandCode.Execute)
                {
                    return Of(SqlFacts.None, known);
                }

                known.NoteTypes(payload.Span);
                return Of(known.Facts.ExecutedIn(state.Context.Schema), known);
            case var _ when Enum.IsDefined(code):
                return Of(SqlFacts.None);
            default:
                client.Output.Whole(SqlError.UnknownCommand.Payload);
                return null;
        }

        ClientCommand Of(SqlFacts facts, PreparedStatement? statement = null)
        {
            var endsTransaction = facts.Kind is CommandKind.Commit or CommandKind.Rollback;
            var chains = endsTransaction && state.Context.Settings.Chains;
            var kind = chains ? CommandKind.Compound : facts.Kind;
            return new ClientCommand(code, payload, facts, statement) { Kind = kind };
        }
    }

    /// <summary>Null: the statement is unknown, and the command is answered already.</summary>
    private PreparedStatement? UseStatement(CommandCode code, uint number, SessionState state)
    {
        if (code == CommandCode.CloseStatement)
        {
            _ = state.Statements.Remove(number, out var closed);
            return closed;
        }

        if (state.Statements.TryGetValue(number, out var known))
        {
            return known;
        }

        var expectsAnswer = code != CommandCode.LongData;
        if (expectsAnswer)
        {
            var text = $"Unknown prepared statement handler ({number}); prepare it again";
            client.Output.Whole(SqlError.Of(UnknownStatement, "HY000", text).Payload);
        }

        return null;
    }

    private static ClientCommand Query(string sql)
    {
        byte[] payload = [(byte)CommandCode.Query, .. Encoding.ASCII.GetBytes(sql)];
        return new ClientCommand(CommandCode.Query, payload, SqlFacts.Of(payload.AsSpan(1)));
    }

    private static async ValueTask CloseStatementAsync(
        PreparedStatement statement, Attachment attachment)
    {
        statement.IsClosed = true;
        attachment.State.SetMidway(statement, false);
        if (attachment.Link is { } link && statement.IsOn(link))
        {
            statement.CloseOn(link);
            // The next command notices a loss.
            await link.Wire.FlushAsync().AsTask().WithoutThrowing();
        }
    }

    /// <summary>Translates the id. Behind a load balancer the target may be another proxy's session, which the server can find.</summary>
    private async ValueTask KillAsync(
        ClientCommand command, Attachment attachment, CommandRunner runner)
    {
        var (target, onlyQuery) = command.Facts.Kill!.Value;
        var link = await attachment.Wait.ReadyAsync(command, Clock.Now + proxy.Options.Wait);
        var local = proxy.Find(target)?.Attachment;
        if (local is not null && local != attachment)
        {
            await local.AttachSoonAsync();
        }

        string onServer;
        if (local?.Link is { } other && other.Server == link.Server && other.Term == link.Term)
        {
            onServer = $"{other.Greeting.Connection}";
        }
        else
        {
            onServer = await FindOnServerAsync(link, attachment.State, target);
        }

        var kill = Query(onlyQuery ? $"KILL QUERY {onServer}" : $"KILL {onServer}");
        await runner.RunAsync(kill with { OnlyOn = link });
    }

    private static async Task<string> FindOnServerAsync(
        BackendConnection link, SessionState state, uint target)
    {
        _ = await StateReader.ConfirmAsync(link, state); // saves FOUND_ROWS()
        var query = "SELECT CAST(PROCESSLIST_ID AS BINARY)"
            + " FROM performance_schema.session_account_connect_attrs"
            + $" WHERE ATTR_NAME = '{IdAttribute}' AND ATTR_VALUE = '{target}' LIMIT 2";
        var found = await link.Add(query).RunAsync();
        return found.Rows.Count == 1 ? found.Text(0) : $"{target}";
    }

    private async Task CloseAsync(string? reason, SqlError? error, string detail = "")
    {
        if (reason is not null)
        {
            proxy.Counters.Closed(reason);
        }

        var isClosedByProxy = reason is not (null or CloseReasons.EndedByServer);
        if (isClosedByProxy)
        {
            _attachment?.LoseLocks();
        }

        if (isClosedByProxy && reason is not (CloseReasons.ProxyStops or CloseReasons.NoLeader))
        {
            proxy.Options.Log($"closed {this}: {reason}{detail}");
        }

        if (error is not null)
        {
            client.Output.Whole(error.Payload);
            await FlushLastAsync();
        }
    }

    private async Task FlushLastAsync() => await client.FlushAsync().AsTask().WaitAsync(LoginPatience.Usual).WithoutThrowing();
}
