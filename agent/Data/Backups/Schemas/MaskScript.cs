using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>
/// An operator's SQL that changes restored data on the temporary server, before any of it is copied. No trigger runs meanwhile: one that
/// keeps a history would store the very values that the script removes.
/// </summary>
/// <param name="statements">Each with its file and line.</param>
/// <param name="schemas">Those that are copied afterwards. The script begins in the first.</param>
public sealed class MaskScript(IReadOnlyList<(string Place, string Sql)> statements, IReadOnlyList<string> schemas)
{
    /// <summary>The body of the triggers that stand in for the real ones, so that the script can drop them or their tables.</summary>
    private const string Silent = "SET @mysqlha_silent = 1";

    internal string Hash => SchemaMark.Hash([.. schemas, "", .. statements.Select(statement => statement.Sql)]);

    /// <summary>Throws <see cref="RestoreFailedException"/> at the first statement that fails.</summary>
    internal async Task RunAsync(ServerAccess restored, CancellationToken cancellation)
    {
        // Their locks would block the script, and their rows are never copied.
        _ = await XaDecisions.RollBack.CarryOutAsync(restored, cancellation);
        await using var server = new TableReader(restored, cancellation);
        _ = await server.RunAsync("SET SESSION wait_timeout = 31536000");
        var triggers = await server.UseAsync(c => Catalog.TriggersAsync(c, null, null));
        var copied = triggers.Select(found => found.Trigger).Where(trigger => schemas.Contains(trigger.Schema));
        try
        {
            var originals = await server.DefinitionsAsync(copied);
            foreach (var (trigger, table) in triggers)
            {
                await server.DropAsync(trigger);
                _ = await server.RunAsync(
                    $"CREATE TRIGGER {Sql.Name(trigger.FullName())} BEFORE DELETE ON {Sql.Name(table)} FOR EACH ROW {Silent}");
            }

            await RunStatementsAsync(restored, cancellation);
            var left = await server.RunAsync(
                $"SELECT TRIGGER_SCHEMA, TRIGGER_NAME FROM information_schema.TRIGGERS WHERE ACTION_STATEMENT = '{Silent}'");
            var silent = left.Select(row => new SchemaObject("trigger", row.First, row.Text("TRIGGER_NAME"))).ToHashSet();
            foreach (var trigger in silent)
            {
                await server.DropAsync(trigger);
            }

            await server.CreateAllAsync(originals.Where(original => silent.Contains(original.What)));
        }
        catch (RefusedException e)
        {
            throw new RestoreFailedException($"a trigger does not fit the data after the script: {e.Message}, or drop it in the script", e);
        }
    }

    private async Task RunStatementsAsync(ServerAccess restored, CancellationToken cancellation)
    {
        await using var session = new MysqlSession(restored);

        // A script that leaves its transaction open means its changes all the same.
        (string, string)[] all = [("--run", $"USE {Sql.Name(schemas[0])}"), .. statements, (statements[^1].Place, "COMMIT")];
        foreach (var (place, sql) in all)
        {
            try
            {
                _ = await session.UseAsync(connection => connection.CountAsync(sql), cancellation);
            }
            catch (DbException e)
            {
                throw new RestoreFailedException($"{PlainText.OneLine(place)}: {Quoted.Of(e.Message)}; correct the script", e);
            }
        }
    }
}
