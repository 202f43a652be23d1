using System.Security.Authentication;
using System.Text;
using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>
/// One client, from its greeting to its end. It takes one command at a time, also from drivers that send several at once.
/// </summary>
/// <param name="id">The connection id that the client knows, which stays the same on all servers.</param>
internal sealed class ProxySession(SessionProxy proxy, Wire client, uint id)
{
    /// <summary>The ids of proxies' sessions begin here, above those of servers.</summary>
    public const int FirstId = 1 << 30;

    private const string IdAttribute = "mysqlha_session";
    private static readonly TimeSpan LoginTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LongestTurn = TimeSpan.FromSeconds(1);
    private readonly ClientLogin _login = new(proxy, client);
    private readonly PacketWriter _message = new();
    private volatile Attachment? _attachment;

    /// <summary>Null: the client has not given its password yet.</summary>
    public Attachment? Attachment => _attachment;

    public override string ToString() =>
        $"session {_attachment?.Link?.Greeting.Connection ?? id} of {Quoted.Of($"{_attachment?.Login.Request.UserName}@{Address}")}";

    private string Address => client.Remote?.ToString() ?? "localhost";

    public async Task RunAsync()
    {
        var greeted = false;
        try
        {
            var greeting = await proxy.GreetingAsync() with { Connection = id };
            greeted = true;
            var request = await InTimeAsync(_login.GreetAsync(greeting)) ?? await StartTlsAsync();
            while (request is not null)
            {
                request = await ServeAsync(await LoginAsync(request));
            }
        }
        catch (SessionClosedException e)
        {
            await CloseAsync(e.Reason, greeted ? e.Error?.WithState() : e.Error);
        }
        catch (RefusedException e)
        {
            // An error of the proxy's own command must not be taken for the answer to the client's.
            await (_attachment?.Login.Account is null ? CloseAsync(null, greeted ? e.Error.WithState() : e.Error)
                : CloseAsync(CloseReasons.Refused, null, $" (error {e.Error.Number})"));
        }
        catch (InvalidDataException e)
        {
            if (_attachment is null)
            {
                await CloseAsync(null, SqlError.Of(1043, "08S01", $"Bad handshake: {e.Message}; try the read-write port (6446)"));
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

    private async Task<T> InTimeAsync<T>(Task<T> step)
    {
        using var timeout = new CancellationTokenSource(LoginTimeout);
        await using var abort = timeout.Token.Register(client.Abort);
        return await step;
    }

    /// <summary>The client's time begins with its turn. A slow client continues beside the next one.</summary>
    private async Task<LoginRequest> StartTlsAsync()
    {
        var certificate = proxy.Options.Certificate();
        await proxy.Handshakes.WaitAsync();
        var handshake = InTimeAsync(_login.StartTlsAsync(certificate));
        Task turn = handshake.WaitAsync(LongestTurn);
        await turn.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ = proxy.Handshakes.Release();
        return await handshake;
    }

    private async Task<Attachment> LoginAsync(LoginRequest request)
    {
        var changesUser = _attachment is not null;
        Interlocked.Exchange(ref _attachment, null)?.Dispose();
        var password = await InTimeAsync(_login.ReadCredentialAsync(request, changesUser));
        var login = new SessionLogin(proxy, client, request.With("mysqlha_client", Address).With(IdAttribute, $"{id}"), password);
        var attachment = new Attachment(proxy, client, login);
        _ = Interlocked.Exchange(ref _attachment, attachment); // a drain sees this session, or the session sees the drain
        _ = await attachment.ReadyAsync(null, Clock.Now + proxy.Options.Wait);
        _login.Accepted(request, password);
        return attachment;
    }

    /// <summary>Returns the request of a client that changes its user; null: the client has left.</summary>
    private async Task<LoginRequest?> ServeAsync(Attachment attachment)
    {
        var runner = new CommandRunner(proxy, client, attachment);
        runner.WriteOk();
        while (true)
        {
            await client.FlushAsync();
            _message.Clear();
            await attachment.ConfirmAsync();
            while (!client.Has(1) && !client.HasEnded && !MustLeave(attachment))
            {
                if (!await attachment.TendAsync(commandWaits: false))
                {
                    await client.Wakeup.WaitAsync();
                    await attachment.ConfirmAsync();
                }
            }

            if (MustLeave(attachment))
            {
                throw new SessionClosedException(CloseReasons.ProxyStops);
            }

            if (!await client.ReadAsync(_message, attachment.Login.LongestCommand))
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
                return code == CommandCode.Quit ? null : attachment.Login.Request.ChangeUser(_message.Written.Span);
            }

            if (Parse(code, _message.Written, attachment.State) is { } command)
            {
                await (command.Facts.Kill is { Id: >= FirstId } ? KillAsync(command, attachment, runner)
                    : code == CommandCode.CloseStatement ? CloseStatementAsync(command.Statement!, attachment)
                    : runner.RunAsync(command));
            }
        }
    }

    /// <summary>The holder of a lock stays to the end, so that its job's other sessions do not outlast it.</summary>
    private static bool CanLeave(SessionState state) => !state.InTransaction && !state.Hidden.MayHoldLock;

    private bool MustLeave(Attachment attachment) => proxy.IsStopping && CanLeave(attachment.State);

    /// <summary>Null: the command is answered already.</summary>
    private ClientCommand? Parse(CommandCode code, Memory<byte> payload, SessionState state)
    {
        var chains = state.Context.Settings.Chains;
        ClientCommand Of(SqlFacts facts, PreparedStatement? statement = null) => new(code, payload, facts, statement)
        {
            Kind = chains && facts.Kind is CommandKind.Commit or CommandKind.Rollback ? CommandKind.Compound : facts.Kind,
        };

        var argument = new PacketReader(payload.Span[1..]);
        switch (code)
        {
            case CommandCode.Query:
                return Of(SqlFacts.Of(argument.Rest, state.Dialect, state.Context.Schema));
            case CommandCode.ProcessKill:
                return Query($"KILL {argument.Fixed(4)}");
            case CommandCode.Execute or CommandCode.LongData or CommandCode.CloseStatement or CommandCode.ResetStatement
                or CommandCode.Fetch:
                var number = (uint)argument.Fixed(4);
                if (code == CommandCode.CloseStatement ? state.Statements.Remove(number, out var known)
                    : state.Statements.TryGetValue(number, out known))
                {
                    known!.NoteTypes(code == CommandCode.Execute ? payload.Span : []);
                    return Of(code == CommandCode.Execute ? known.Facts : SqlFacts.None, known);
                }

                if (code is not (CommandCode.LongData or CommandCode.CloseStatement))
                {
                    client.Output.Whole(
                        SqlError.Of(1243, "HY000", $"Unknown prepared statement handler ({number}); prepare it again").Payload);
                }

                return null;
            case var _ when Enum.IsDefined(code):
                return Of(SqlFacts.None);
            default:
                client.Output.Whole(SqlError.UnknownCommand.Payload);
                return null;
        }
    }

    private static ClientCommand Query(string sql)
    {
        byte[] payload = [(byte)CommandCode.Query, .. Encoding.ASCII.GetBytes(sql)];
        return new ClientCommand(CommandCode.Query, payload, SqlFacts.Of(payload.AsSpan(1)));
    }

    private static async ValueTask CloseStatementAsync(PreparedStatement statement, Attachment attachment)
    {
        statement.IsClosed = true;
        attachment.State.SetMidway(statement, false);
        if (attachment.Link is { } link && statement.IsOn(link))
        {
            statement.CloseOn(link);
            await link.Wire.FlushAsync().AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // the next command notices a loss
        }
    }

    /// <summary>Translates the id. Behind a load balancer the target may be another proxy's session, which the server can find.</summary>
    private async ValueTask KillAsync(ClientCommand command, Attachment attachment, CommandRunner runner)
    {
        var (target, onlyQuery) = command.Facts.Kill!.Value;
        var link = await attachment.ReadyAsync(command, Clock.Now + proxy.Options.Wait);
        var local = proxy.Find(target)?.Attachment;
        if (local is not null && local != attachment)
        {
            await local.AttachSoonAsync();
        }

        var onServer = local?.Link is { } other && other.Server == link.Server && other.Term == link.Term
            ? $"{other.Greeting.Connection}"
            : await FindOnServerAsync(link, attachment.State, target);
        await runner.RunAsync(Query($"KILL {(onlyQuery ? "QUERY " : "")}{onServer}") with { OnlyOn = link });
    }

    private static async Task<string> FindOnServerAsync(ServerLink link, SessionState state, uint target)
    {
        _ = await StateReader.ConfirmAsync(link, state); // saves FOUND_ROWS()
        var found = await link.Add("SELECT CAST(PROCESSLIST_ID AS BINARY) FROM performance_schema.session_account_connect_attrs"
            + $" WHERE ATTR_NAME = '{IdAttribute}' AND ATTR_VALUE = '{target}' LIMIT 2").RunAsync();
        return found.Rows.Count == 1 ? found.Text(0) : $"{target}";
    }

    private async Task CloseAsync(string? reason, SqlError? error, string detail = "")
    {
        if (reason is not null)
        {
            proxy.Counters.Closed(reason);
        }

        if (reason is not (null or CloseReasons.EndedByServer))
        {
            _attachment?.LoseLocks();
        }

        if (reason is not (null or CloseReasons.EndedByServer or CloseReasons.ProxyStops or CloseReasons.NoLeader))
        {
            proxy.Options.Log($"closed {this}: {reason}{detail}");
        }

        if (error is not null)
        {
            client.Output.Whole(error.Payload);
            await client.FlushAsync().AsTask().WaitAsync(LoginTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
