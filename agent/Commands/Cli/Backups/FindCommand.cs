using System.CommandLine;
using System.Data.Common;
using System.Text.Json;
using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Binlogs;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha backup find</c>: lists archived transactions. It needs a node only for the names of columns.</summary>
internal static class FindCommand
{
    /// <summary>After a disaster no node answers, and the list must not wait for one.</summary>
    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(5);

    public static Command Build()
    {
        var command = Bare();
        UndoCommand.AddAccountAndSource(command, writes: false);
        return command.Client(RunAsync);
    }

    public static Command BuildForSandbox() => Bare().Client(RunAsync);

    /// <summary>Prints the transactions of the chosen time.</summary>
    /// <param name="leader">It has the names of the columns; null: it cannot be reached.</param>
    internal static async Task ListAsync(ParseResult parse, BackupVault vault, DbConnection? leader, CancellationToken cancellation)
    {
        var output = parse.InvocationConfiguration.Output;
        var error = parse.InvocationConfiguration.Error;
        var isJson = parse.GetValue(ClientOptions.Json);
        var filter = TransactionOptions.FilterOf(parse);
        var (since, until) = TransactionOptions.TimesOf(parse);
        var to = until ?? DateTimeOffset.UtcNow;
        var from = since ?? to.ToUniversalTime().AddTicks(-Math.Min(to.UtcTicks, TimeSpan.TicksPerHour));

        // A transaction is archived within a second.
        var age = (DateTimeOffset.UtcNow - to).TotalSeconds;
        await Task.Delay(TimeSpan.FromSeconds(Math.Clamp(1.5 - age, 0, 1.5)), cancellation);
        var archive = new ArchivedTransactions(new ArchiveReader(vault), note => error.WriteLine($"note: {PlainText.OneLine(note)}"));
        if (leader is null && !filter.Columns.IsEmpty)
        {
            throw new RestoreRefusedException("--column needs the leader of this cluster for the names; pass --address, or leave it out");
        }

        var names = leader is null ? null : new ColumnNames(leader, new ArchiveReader(vault), from);
        var count = 0;
        await foreach (var (one, content) in archive.BetweenAsync(from, to, cancellation))
        {
            if (!content.Counts.Keys.Any(filter.Includes) && !content.Statements.Exists(filter.Includes))
            {
                continue;
            }

            var named = new Dictionary<TableName, IReadOnlyList<string>?>();
            foreach (var table in names is null ? [] : content.ChangedColumns.Keys.ToList())
            {
                named[table] = await names!.OfAsync(one, content.Tables[table], cancellation);
            }

            if (!filter.Columns.IsEmpty && !content.ChangedColumns.Keys.Any(table => MayMatch(filter, content, table, named[table])))
            {
                continue;
            }

            var found = FoundTransaction.Of(one, content, named.GetValueOrDefault);
            output.Write(isJson
                ? (count == 0 ? "[" : ",\n") + JsonSerializer.Serialize(found, RestoreJson.Default.FoundTransaction)
                : $"{RestorePoint.TextOf(one.Committed),-27}  {one.Gtid}  {PlainText.OneLine(found.Summary())}\n");
            count++;
        }

        if (isJson)
        {
            output.Write(count == 0 ? "[]\n" : "]\n");
        }
        else if (count == 0)
        {
            output.Write($"no such transaction from {RestorePoint.TextOf(from)} to {RestorePoint.TextOf(to)}\n");
        }
    }

    private static Command Bare()
    {
        var command = new Command("find", "Lists archived transactions with their tables, rows and columns, and the GTID for 'undo'");
        TransactionOptions.AddTo(command);
        command.Options.Add(ClientOptions.Json);
        return command;
    }

    /// <summary>An update of a table that was altered since is listed, because its columns are unknown.</summary>
    private static bool MayMatch(TransactionFilter filter, TransactionContent content, TableName table, IReadOnlyList<string>? names) =>
        filter.Includes(table) && (names is null || content.ChangedColumns[table].Any(column => filter.IncludesColumn(names[column])));

    private static Task<int> RunAsync(ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        return BackupSource.RunAsync(parse, "the list is incomplete", WorkAsync, cancellation);

        async Task WorkAsync()
        {
            _ = TransactionOptions.TimesOf(parse);
            var isSandbox = !BackupSource.IsUsedBy(parse.CommandResult.Command);
            var view = isSandbox ? await client.ViewAsync(cancellation) : null;
            await using var source = await BackupSource.OpenAsync(parse, view, cancellation);
            await using var leader = await TryConnectAsync(source.Vault.Cluster);
            await ListAsync(parse, source.Vault, leader, cancellation);
        }

        async Task<DbConnection?> TryConnectAsync(string cluster)
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            limit.CancelAfter(NodeTimeout);
            try
            {
                var view = await client.ViewAsync(limit.Token);
                using var leader = view.ClusterId == cluster ? await ClusterLeader.ForReadingAsync(parse, client, view, limit.Token) : null;
                var connection = leader is not null && await leader.FindAsync(limit.Token) is { } access ? MysqlDriver.To(access) : null;
                await (connection?.OpenAsync(limit.Token) ?? Task.CompletedTask);
                return connection;
            }
            catch (Exception e) when (e is ClientException or DbException or OperationCanceledException)
            {
                cancellation.ThrowIfCancellationRequested();
                return null;
            }
        }
    }
}
