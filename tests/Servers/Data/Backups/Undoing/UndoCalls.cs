using System.CommandLine;
using System.Data.Common;
using System.Text.Json.Nodes;
using MySqlHa.Backups;
using MySqlHa.Cli;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Backups.Restoring;
using Xunit;

namespace MySqlHa.Tests.Servers.Backups.Undoing;

/// <summary>Runs 'undo' and 'backup find' on a server that archives its log meanwhile.</summary>
internal static class UndoCalls
{
    public static async Task<Undo> PrepareAsync(this ArchivedServer server, UndoOrder order)
    {
        var preparing = Undo.PrepareAsync(server.Vault(), server.Finder(), order, default);
        await server.WhileArchivingAsync(preparing);
        return await preparing;
    }

    /// <param name="meanwhile">It runs between the plan and the reversal.</param>
    public static async Task<Undo> UndoAsync(this ArchivedServer server, UndoOrder order, string meanwhile = "DO 0")
    {
        using var undo = await server.PrepareAsync(order);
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
            server.WhileArchivingAsync(run.ReverseAsync(server.Vault(), server.Finder(), UndoCommand.OrderOf(parse))));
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
        await using var leader = hasLeader ? await server.Node.ClientAsync() : null;
        await FindCommand.ListAsync(parse, server.Vault(), leader, default);
        return [.. $"{parse.InvocationConfiguration.Output}".TrimEnd().Split('\n').Select(line => line.Split("  ")[^1])];
    }

    /// <summary>Ends the sessions of the application's account, as a change of leader does. Returns how many there were.</summary>
    public static int EndSessions(DbConnection agent)
    {
        var user = Sql.Quoted(MysqldTemplate.Accounts.Application!.User);
        var sessions = agent.QueryAll($"SELECT ID FROM information_schema.PROCESSLIST WHERE USER = {user}")[0];
        return sessions.Count(session => agent.QueryAll($"KILL {session.First}").Length > 0);
    }

    private static FindLeader Finder(this ArchivedServer server) => _ => Task.FromResult<ServerAccess?>(
        ServerAccess.At(server.Node.Options.Host, server.Node.Options.Port, MysqldTemplate.Accounts.Application!));

    private static ParseResult Parse(Command command, string[] words)
    {
        var parse = command.Parse(words);
        Assert.Empty(parse.Errors);
        parse.InvocationConfiguration.Output = new StringWriter();
        parse.InvocationConfiguration.Error = new StringWriter();
        return parse;
    }
}
