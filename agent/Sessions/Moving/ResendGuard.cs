using System.Globalization;
using MySqlHa.Model;
using MySqlHa.Packets;
using MySqlHa.SqlText;

namespace MySqlHa.Sessions;

/// <summary>A client's command that is at a server: for the client, or because the proxy repeats or prepares it again.</summary>
internal readonly record struct SentCommand(ClientCommand Command, Instant At);

/// <summary>Applies <see cref="ResendRule"/> to one command whose server was lost, and to what the proxy repeats before it.</summary>
/// <param name="session">Names the session in the log.</param>
internal sealed class ResendGuard(SessionProxy proxy, Attachment attachment, ProxySession session)
{
    private Loss? _loss;
    private int _deaths;
    private SqlError? _refusal;

    /// <summary>Call it as soon as the server is lost.</summary>
    /// <param name="error">The server's answer; null: none.</param>
    public void Interrupted(ServerLink link, SentCommand sent, SqlError? error)
    {
        var wasTurnedAway = error is { SaysReadOnly: true };
        var isSuspect = MayHarm(sent.Command) && !wasTurnedAway;
        _loss = new Loss(sent, isSuspect, link.Target, proxy.Cluster.Gate.Term, Clock.Now);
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

    private SqlError? Judge(Loss loss)
    {
        var fate = proxy.Cluster.Fates.Of(loss.Server.Node, loss.Term);
        var ran = Instant.Earlier(fate.WorkedUntil, loss.At) - loss.Sent.At;
        var interruption = new Interruption(fate.End, fate.WasDrained, ran, _deaths);
        var verdict = ResendVerdict.Send;
        if (loss.IsSuspect && !interruption.IsPlanned)
        {
            verdict = ResendRule.Judge(interruption);
            _deaths++;
        }

        if (verdict == ResendVerdict.Send)
        {
            var willBeRefused = attachment.State.Lost is { IsEnding: false };
            proxy.Counters.Interrupted("sent-again", willBeRefused ? 0 : 1);
            return null;
        }

        var why = Explain(verdict, ran);
        var statement = Quoted.Of(ShapeOf(loss.Sent.Command, attachment.State.Dialect));
        proxy.Counters.Interrupted("not-sent-again");
        proxy.Options.Log($"did not send a statement of {session} again after the loss of {loss.Server.Name}, because {why}: {statement}");
        return SqlError.NotSentAgain(why);
    }

    /// <summary>The next server has nothing to roll back, and commands like a ping run no SQL.</summary>
    private static bool MayHarm(ClientCommand command) =>
        command.Kind != CommandKind.Rollback && (command.RunsSql || command.Code == CommandCode.Prepare);

    private static string Explain(ResendVerdict verdict, TimeSpan ran)
    {
        var seconds = ran.TotalSeconds.ToString("0", CultureInfo.InvariantCulture);
        return verdict switch
        {
            ResendVerdict.SecondDeath => "two leaders died while it ran",
            ResendVerdict.ExhaustedMemory => $"it had run for {seconds} s when the leader ran out of memory",
            ResendVerdict.FilledDisk => $"it had run for {seconds} s when the leader's disk was full",
            _ => $"it had run for {seconds} s when the leader died",
        };
    }

    private static string ShapeOf(ClientCommand command, SqlDialect dialect) =>
        StatementShape.Of(command.Statement is { } prepared ? prepared.Sql : command.Payload.Span[1..], dialect);

    private sealed record Loss(SentCommand Sent, bool IsSuspect, RouteTarget Server, long Term, Instant At);
}
