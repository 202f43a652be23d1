using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Packets;
using static MySqlHa.Importing.ServerErrors;
using RefusedException = MySqlHa.Packets.RefusedException;

namespace MySqlHa.Importing;

/// <summary>Lets the server judge steps without running them: it parses each definition, and creates tables as temporary ones.</summary>
/// <param name="schema">Any existing schema. Temporary tables need one.</param>
internal sealed class Trial(LeaderSession session, Inventory inventory, string schema) : IStepTarget
{
    /// <summary>Each one takes memory of the server.</summary>
    private const int MaxTables = 500;

    /// <summary>Other errors may come from objects that do not exist yet.</summary>
    private static readonly int[] Obstacles =
    [
        Syntax, SchemaDenied, NameTooLong, WrongSchemaName, WrongTableName, UnknownCharacterSet, TableDenied, UnknownVariable,
        PrivilegeNeeded, CollationOfOtherCharacterSet, UnknownCollation,
    ];

    private readonly OrderedDictionary<KnownObject, TableName> _tables = [];
    private readonly HashSet<KnownObject> _altered = [];
    private int _connection;
    private long _created;

    public async Task<KnownColumn[]> ColumnsAsync(Step step)
    {
        var table = step.Table!;
        var isAsOnServer = table.IsOld && !_altered.Contains(table);
        var name = Temporary(table) ?? (isAsOnServer ? table.Name : null);
        if (name is null || !inventory.KnowsObjects)
        {
            return [];
        }

        try
        {
            return await session.ColumnsAsync(step.Place, name);
        }
        catch (ImportException e) when (e.Place != LeaderSession.Leader)
        {
            // The table went with its connection, or MySQL 9 cannot show an emoji in its default.
            return [];
        }
    }

    public Task TakeAsync(Step step) => session.RetryAsync(step.Place, async () =>
    {
        await session.UseAsync(step.Settings with { Schema = schema });
        if (step.Tokens is not { } t)
        {
            return false;
        }

        await ParseAsync(step.Sql, Obstacles);
        foreach (var function in step.Functions.Distinct())
        {
            await ParseAsync(
                System.Text.Encoding.Latin1.GetBytes($"DO {function}()"), UnknownRoutine);
        }

        if (step.Definition is { Creates: true } definition)
        {
            await CreateAsync(step.Table!, definition);
        }
        else if (step.Kind == StepKind.Alteration)
        {
            await AlterAsync(step, t);
        }

        return true;
    });

    private TableName? Temporary(KnownObject table)
    {
        if (_connection != session.Connections)
        {
            _tables.Clear();
            _connection = session.Connections;
        }

        return _tables.GetValueOrDefault(table);
    }

    private async Task ParseAsync(ReadOnlyMemory<byte> sql, params int[] obstacles)
    {
        try
        {
            await session.PrepareAsync(sql);
        }
        catch (RefusedException e)
            when (!LeaderSession.IsLost(e) && !obstacles.Contains(e.Error.Number))
        {
            // The load will tell.
        }
    }

    private async Task CreateAsync(KnownObject table, TableDefinition definition)
    {
        var name = Temporary(table);
        if (name is null)
        {
            _created++;
            name = new TableName(schema, $"mysqlha_trial_{_created}");
        }

        var characters = inventory.Schemas[table.Name.Schema];
        _ = await session.SendAsync(definition.ForTrial(name.Name, characters));
        _tables[table] = name;
        if (_tables.Count > MaxTables)
        {
            _ = await session.OwnAsync($"DROP TEMPORARY TABLE {Sql.Name(_tables.GetAt(0).Value)}");
            _tables.RemoveAt(0);
        }
    }

    private async Task AlterAsync(Step step, Tokens t)
    {
        var table = step.Table!;
        _ = _altered.Add(table);
        if (Temporary(table) is not { } name)
        {
            return;
        }

        var needsRealTable = Array.Exists(["DROP", "PARTITION", "ALGORITHM", "LOCK"], t.Has);
        if (step.Definition is null || !inventory.KnowsObjects || needsRealTable)
        {
            // The temporary table differs from the real one from now on.
            _ = _tables.Remove(table);
            _ = await session.OwnAsync($"DROP TEMPORARY TABLE {Sql.Name(name)}");
            return;
        }

        _ = await session.SendAsync(step.Definition.ForTrial(name.Name, ""));
    }
}
