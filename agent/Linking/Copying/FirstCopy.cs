using System.Collections.Immutable;
using System.Data.Common;
using System.Diagnostics;
using System.Threading.Channels;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Linking;

/// <summary>
/// Copies one snapshot of the source into the leader, as ordinary transactions that followers and backups get too. No table of the source
/// is locked for longer than one range of rows. If one is altered before it is read completely, the copy begins again, with that table.
/// </summary>
internal sealed class FirstCopy(ILinkNode node, LinkRecord link, CancellationToken cancellation)
{
    public const string Session = $"SET NAMES utf8mb4; {TableReader.Settings}, foreign_key_checks = 0, innodb_strict_mode = OFF,"
        + " restrict_fk_on_non_standard_key = OFF, sql_generate_invisible_primary_key = OFF, explicit_defaults_for_timestamp = ON,"
        + " transaction_isolation = 'READ-COMMITTED'";

    private const int Writers = 4, Attempts = 10, Deadlock = 1213;
    private readonly ServerAccess _source = LinkSessions.AccessTo(link.Source, node.OnSource);
    private readonly HashSet<TableName> _altered = [];
    private ImmutableSortedDictionary<string, string> _accounts = link.Accounts;
    private TableName? _current;

    public RowCount Rows { get; private set; } = new(0);

    /// <summary>The cluster was empty when the link began, so all of this came from the source.</summary>
    public static async Task ClearAsync(TableReader cluster)
    {
        foreach (var schema in (await cluster.ColumnAsync(Statements.Schemas)).Where(Catalog.IsUsers))
        {
            _ = await cluster.RunAsync($"{Session}; DROP SCHEMA {Sql.Name(schema)}");
        }
    }

    public async Task<LinkRecord> RunAsync()
    {
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            (Rows, _current) = (new RowCount(0), null);
            if (await CopyOnceAsync() is { } position)
            {
                await using var both = new LinkSessions(node, link.Source, node.OnSource, cancellation);
                await RunningEvents.ClearAsync(both.Cluster);
                await ScheduledEvents.ObserveAsync(both, await ServerProfile.ReadAsync(both.Source));
                _ = await ScheduledEvents.HoldBackAsync(both.Cluster);
                await WayBack.CreateAccountAsync(both);
                await CopyAccountsAsync(both);
                return link with { Position = position, Accounts = _accounts };
            }

            _ = _current is { } table && _altered.Add(table);
            node.ReportEvent(new Reason("link", PlainText.OneLine(
                $"{_current?.ToString() ?? "a definition"} was altered on the source before it was copied, so the copy begins again")));
        }

        throw LinkSessions.Refused($"tables of the source were altered during each of {Attempts} copies; suspend changes of definitions");
    }

    /// <summary>All are copied twice: a view needs its definer, and a grant needs its view.</summary>
    private async Task CopyAccountsAsync(LinkSessions both) => _accounts = await AccountCopy.RunAsync(
        both, await ServerProfile.ReadAsync(both.Source), await SourceAccount.ReadAllAsync(both.Source),
        _accounts.ToImmutableSortedDictionary(a => a.Key, _ => ""));

    /// <summary>Null: a definition has changed.</summary>
    private async Task<LinkPosition?> CopyOnceAsync()
    {
        const string Stay = "SET SESSION wait_timeout = 31536000, net_write_timeout = 86400";
        await using var both = new LinkSessions(node, link.Source, node.OnSource, cancellation);
        await using var reader = new TableReader(_source, cancellation);
        await ClearAsync(both.Cluster);
        try
        {
            var sums = await both.Source.UseAsync(c => Catalog.DefinitionsAsync(c, null, texts: true));
            var definitions = await Definition.ReadAllAsync(both.Source, sums.Keys);
            var sizes = await both.Source.UseAsync(Catalog.SizesAsync);
            var tables = (await both.Source.UseAsync(c => Catalog.ShapesAsync(c, null)))
                .OrderBy(t => !_altered.Contains(t.Name)).ThenBy(t => sizes.GetValueOrDefault(t.Name)).ToList();
            var position = await Snapshot.BeginAsync(reader, both.Source, _source, tables.ConvertAll(t => t.Name), cancellation);
            if (!(await both.Source.UseAsync(c => Catalog.DefinitionsAsync(c, null, texts: true))).ToHashSet().SetEquals(sums))
            {
                return null;
            }

            await Definition.CreateAllAsync(both.Cluster, definitions, "schema", "table", "function", "procedure");
            await CopyAccountsAsync(both);
            await Definition.CreateAllAsync(both.Cluster, definitions, "view");
            _ = await Task.WhenAll(reader.RunAsync(Stay), both.Source.RunAsync(Stay), both.Cluster.RunAsync(Stay));
            Rows = await RowCount.OfAsync(both.Source);
            if (!await CopyRowsAsync(reader, tables, async what => await both.Source.DefinitionAsync(what, texts: true) == sums[what]))
            {
                return null;
            }

            await Definition.CreateAllAsync(both.Cluster, definitions, "trigger", "event"); // the rows already show what they did
            return position;
        }
        catch (DbException e) when (TableReader.IsAltered(e))
        {
            return null;
        }
    }

    private async Task<bool> CopyRowsAsync(TableReader reader, List<TableShape> tables, Func<SchemaObject, Task<bool>> isUnchanged)
    {
        var statements = Channel.CreateBounded<string>(Writers);
        var writing = Task.WhenAll(Enumerable.Range(0, Writers).Select(_ => WriteAsync(statements)));
        try
        {
            foreach (var table in tables)
            {
                (_current, var rows) = (table.Name, 100L);
                await foreach (var range in reader.RangesAsync(table, null, null, () => rows))
                {
                    var begun = Stopwatch.GetTimestamp();
                    Rows.Done += await TableCopier.ReadAsync(
                        reader, table, new TableSumStatements(table).In(range), s => statements.Writer.WriteAsync(s, cancellation).AsTask(),
                        insertInto: table.Name);
                    rows = TableReader.NextRows(rows, Stopwatch.GetElapsedTime(begun) / 4);
                }

                if (!await isUnchanged(SchemaObject.Of(table.Name)))
                {
                    return false;
                }
            }

            return true;
        }
        finally
        {
            _ = statements.Writer.TryComplete();
            await writing; // a writer's error replaces the reader's
        }
    }

    private async Task WriteAsync(Channel<string> statements)
    {
        try
        {
            await using var cluster = new TableReader(node.Agent, cancellation);
            _ = await cluster.RunAsync(Session);
            await foreach (var statement in statements.Reader.ReadAllAsync(cancellation))
            {
                while (!await cluster.TryAsync(statement, Deadlock))
                {
                    await Task.Delay(10, cancellation);
                }
            }
        }
        finally
        {
            _ = statements.Writer.TryComplete();
        }
    }
}
