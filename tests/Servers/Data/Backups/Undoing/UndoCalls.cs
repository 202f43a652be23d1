using System.CommandLine;
using System.Data.Common;
using System.Text.Json.Nodes;
using MySqlHa.Backups;
using MySqlHa.Cli;
using MySqlHa.Model;
using MySqlHa.Tests.Servers.Backups.Restoring;
using Xunit;

namespace MySqlHa.Tests.Servers.Backups.Undoing;

/// <summary>Runs 'undo' and 'backup find' on a server that archives its log meanwhile.</summary>
internal static class UndoCalls
{
    public static async Task<Undo> PrepareAsync(this ArchivedServer server, UndoOrder order, ConnectToLeader? connect = null)
    {
        var preparing = Undo.PrepareAsync(server.Vault(), connect ?? server.ConnectAsync, order, default);
        await server.WhileArchivingAsync(preparing);
        return await preparing;
    }

    /// <param name="meanwhile">It runs between the plan and the reversal.</param>
    public static async Task<Undo> UndoAsync(this ArchivedServer server, UndoOrder order, string meanwhile = "DO 0")
    {
        await using var undo = await server.PrepareAsync(order);
        _ = await server.DoAsync(meanwhile);
        await server.WhileArchivingAsync(undo.ApplyAsync(default));
        return undo;
    }

    /// <summary>Returns the transactions of the statements.</summary>
    public static async Task<GtidSet> WrongAsync(this ArchivedServer server, params string[] statements)
    {
        var before = await server.ArchiveAsync();
        return (await server.DoAsync(statements)).Minus(before);
    }

    /// <summary>Returns the standard output of 'undo'.</summary>
    public static async Task<string> PrintedAsync(this ArchivedServer server, int exit, params string[] words)
    {
        var parse = Parse(UndoCommand.Build(), words);
        var run = new UndoRun(parse, default);
        var code = await run.ReportAsync(() =>
            server.WhileArchivingAsync(run.ReverseAsync(server.Vault(), server.ConnectAsync, UndoCommand.OrderOf(parse))));
        Assert.True(exit == code, $"exit code {code}: {parse.InvocationConfiguration.Error}");
        return $"{parse.InvocationConfiguration.Output}";
    }

    public static async Task<JsonNode> ReportAsync(this ArchivedServer server, int exit, string outcome, params string[] words)
    {
        var report = JsonNode.Parse(await server.PrintedAsync(exit, ["--json", .. words]))!;
        Assert.Equal(outcome, (string)report["outcome"]!);
        return report;
    }

    /// <summary>Returns the summary of each line of 'backup find'.</summary>
    public static async Task<string[]> FindAsync(this ArchivedServer server, bool hasLeader, params string[] words)
    {
        var parse = Parse(FindCommand.Build(), words);
        ConnectToLeader connect = hasLeader ? server.ConnectAsync : _ => Task.FromResult<DbConnection?>(null);
        await FindCommand.ListAsync(parse, server.Vault(), connect, default);
        return [.. $"{parse.InvocationConfiguration.Output}".TrimEnd().Split('\n').Select(line => line.Split("  ")[^1])];
    }

    private static async Task<DbConnection?> ConnectAsync(this ArchivedServer server, CancellationToken cancellation) =>
        await server.Node.ClientAsync().WaitAsync(cancellation);

    private static ParseResult Parse(Command command, string[] words)
    {
        var parse = command.Parse(words);
        Assert.Empty(parse.Errors);
        parse.InvocationConfiguration.Output = new StringWriter();
        parse.InvocationConfiguration.Error = new StringWriter();
        return parse;
    }
}
