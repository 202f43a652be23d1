using MySqlHa.Model;
using MySqlHa.Packets;
using MySqlHa.SqlText;

namespace MySqlHa.Sessions;

/// <summary>A client's command that is at a server: for the client, or because the proxy repeats or prepares it again.</summary>
internal readonly record struct SentCommand(ClientCommand Command, Instant At);

/// <summary>Applies <see cref="ResendRule"/> to one command whose server was lost, and to what the proxy repeats before it.</summary>
/// <param name="session">Names the session in the log and in the event.</param>
internal sealed class ResendGuard(SessionProxy proxy, Attachment attachment, ProxySession session)
{
    private Loss? _loss;
    private int _deaths;
    private SqlError? _refusal;

    /// <summary>Call it as soon as the server is lost.</summary>
    /// <param name="error">The server's answer; null: none.</param>
    public void Interrupted(BackendConnection link, SentCommand sent, SqlError? error)
    {
        var wasTurnedAway = error is { SaysReadOnly: true };
        var isSuspect = MayHarm(sent.Command) && !wasTurnedAway;
        _loss = new Loss(sent, isSuspect, link, proxy.Cluster.Gate.Term, Clock.Now);
    }

    /// <summary>
    /// Returns the command's answer; null: it may be sent. Call it when the next leader serves, because the lost server's agent has told
    /// by then how that ended, if it can.
    /// </summary>
    public SqlError? Decide()
    {
        if (_loss is { } loss)
        {
            _loss = null;
            _refusal = Judge(loss);
        }

        return _refusal;
    }

    /// <summary>The session is closed before its command is decided. A suspect is still named when the next leader serves.</summary>
    public async Task NameLaterAsync()
    {
        if (_loss is not { } loss)
        {
            return;
        }

        var deadline = Clock.Now + proxy.Options.Wait;
        while (!IsSucceeded(loss) && Clock.Now < deadline)
        {
            await proxy.Cluster.News.WaitAsync(SessionProxy.Heartbeat).WithoutThrowing();
        }

        if (Suspicion(loss) is { } why)
        {
            Name(loss, why, $"suspects a statement of the closed {session}");
        }
    }

    private bool IsSucceeded(Loss loss) => proxy.Cluster.Gate is { IsOpen: true } gate && gate.Term > loss.Link.Term;

    private SqlError? Judge(Loss loss)
    {
        if (Suspicion(loss) is not { } why)
        {
            var willBeRefused = attachment.State.Lost is { IsEnding: false };
            proxy.Counters.Interrupted("sent-again", willBeRefused ? 0 : 1);
            return null;
        }

        proxy.Counters.Interrupted("not-sent-again");
        Name(loss, why, $"did not send a statement of {session} again");
        return SqlError.NotSentAgain(why);
    }

    /// <summary>Counts the death, and tells why the statement may be its cause; null: it looks like a bystander.</summary>
    private string? Suspicion(Loss loss)
    {
        var fate = proxy.Cluster.Fates.Of(loss.Link.Target.Node, loss.Term);
        var ran = Instant.Earlier(fate.WorkedUntil, loss.At) - loss.Sent.At;
        var interruption = new Interruption(fate.End, fate.WasDrained, ran, _deaths);
        if (!loss.IsSuspect || interruption.IsPlanned)
        {
            return null;
        }

        _deaths++;
        var verdict = ResendRule.Judge(interruption);
        return verdict == ResendVerdict.Send ? null : ResendRule.Explain(verdict, ran);
    }

    private void Name(Loss loss, string why, string done)
    {
        var shape = ShapeOf(loss.Sent.Command, attachment.State.Dialect);
        var server = loss.Link.Target.Name;
        proxy.Options.Log($"{done} after the loss of {server}, because {why}: {Quoted.Of(shape)}");
        var account = attachment.Login.Account ?? attachment.Login.Request.UserName;
        _ = proxy.Agents.ReportAsync(new SuspectStatement(shape, account, session.Address, server, why));
    }

    /// <summary>The next server has nothing to roll back, and commands like a ping run no SQL.</summary>
    private static bool MayHarm(ClientCommand command) =>
        command.Kind != CommandKind.Rollback && (command.RunsSql || command.Code == CommandCode.Prepare);

    private static string ShapeOf(ClientCommand command, SqlDialect dialect) =>
        StatementShape.Of(command.Statement is { } prepared ? prepared.Sql : command.Payload.Span[1..], dialect);

    private sealed record Loss(SentCommand Sent, bool IsSuspect, BackendConnection Link, long Term, Instant At);
}
