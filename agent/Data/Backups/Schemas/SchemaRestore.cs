using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>Restores one schema, or some of its tables, as a new schema. Existing data is never changed.</summary>
public sealed class SchemaRestore(SchemaOrder order, FindLeader find, IProgress<RestoreProgress> progress)
    : SchemaCopy([order], find, progress)
{
    private bool _isComplete;

    private protected override string RefusalAdvice => ", or restore only tables with --table";

    private SchemaOrder Order => Orders[0];

    private protected override string PlaceOf(SchemaOrder order) => order.As;

    private protected override async Task RequireFreeAsync(TableReader leader, string? unfinished)
    {
        if (await SchemaMark.ReadAsync(leader, Order.As) is not { } mark || mark == unfinished)
        {
            return;
        }

        throw new RestoreRefusedException(mark.StartsWith(SchemaMark.UnfinishedPrefix, StringComparison.Ordinal)
            ? $"the schema {Quoted.Of(Order.As)} is an unfinished restore; repeat that command with the same options to go on,"
                + " or drop the schema"
            : $"the cluster has a schema {Quoted.Of(Order.As)} already; name another one with --as");
    }

    /// <summary>A complete schema with tables that differ from the backup is kept.</summary>
    private protected override async Task CopyAsync(Attempt attempt)
    {
        var (backup, leader, contents, load, definers, _) = attempt;
        _isComplete &= await load.IsIntactAsync(leader);
        if (!_isComplete)
        {
            Notes.Clear();
            var content = contents[0];
            await load.RunAsync(backup, leader, contents, (_, some) => definers.NameAsync(some.Select(ForNewSchema)));

            // The SQL that moves a table back names these.
            _ = await definers.NameAsync(content.Triggers.All);
            Notes.AddRange(content.Triggers.Warnings());
            Notes.AddRange(await MoveBack.ScriptsAsync(backup, leader, content, definers));
            await load.NoteWrittenAsync(leader);
            _isComplete = true;
        }

        await SchemaMark.RemoveAsync(leader, Order.As);
        if (load.Different is [_, ..] different)
        {
            var why = $"the schema {Quoted.Of(Order.As)} was restored, but these tables differ from"
                + $" the backup: {SchemaContent.Listed(different)}. Compare the rows before you use them";
            throw new RestoreFailedException(why) { LeftSomething = true };
        }

        Definition ForNewSchema(Definition original) => Detach(Order, original, Order.As, key =>
        {
            var warning = $"warning: a foreign key of {Quoted.Of(original.What.Name)} to a live schema was left out.";
            Notes.AddRange(MoveBack.Covers(contents[0], original.What.Name)
                ? [$"{warning} The SQL that moves the table back adds it"]
                : [$"{warning} After moving the table back, run:",
                    PlainText.OneLine($"ALTER TABLE {Sql.Name(original.What.FullName())} ADD {key};")]);
        });
    }
}
