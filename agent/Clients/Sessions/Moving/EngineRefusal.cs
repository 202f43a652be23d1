using MySqlHa.Model;
using MySqlHa.Packets;
using MySqlHa.SqlText;

namespace MySqlHa.Sessions;

/// <summary>Refuses a table of an engine with a meaning of its own, for which the server would create an InnoDB table.</summary>
internal static class EngineRefusal
{
    private const int DisabledEngine = 3161;

    /// <summary>Null: the command may run.</summary>
    public static SqlError? Of(ClientCommand command)
    {
        if (!command.RunsSql || (command.Kind != CommandKind.ImplicitCommit && !command.Facts.HasSeveralStatements))
        {
            return null;
        }

        var sql = command.Statement is { } prepared ? prepared.Sql : command.Payload.Span[1..];
        return OwnEngines.NamedIn(sql) is { } engine
            ? SqlError.Of(DisabledEngine, "HY000", $"Storage engine {engine} is disabled: {OwnEngines.Refusal(engine)}")
            : null;
    }
}
