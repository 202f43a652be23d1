using System.CommandLine;

namespace MySqlHa.Cli;

/// <summary>The commands under one heading of the help.</summary>
internal sealed record CommandGroup(string Title, IReadOnlyList<Command> Commands);

/// <summary>Sorts commands by the user's task, with the most frequent ones first.</summary>
internal static class CommandGroups
{
    private static readonly Heading[] OfCluster =
    [
        new("Data and backups", ["import", "link", "backup", "undo", "restore-schema", "staging-copy", "restore"]),
        new(
            "Diagnosis",
            ["explain", "explain-code", "history", "compare", "census", "services", "role", "wait", "report"]),
        new("Leader and failover", ["step-down", "failover", "pause", "resume", "drill"]),
        new("Standby in another region", ["standby", "promote"]),
        new(
            "Members and maintenance",
            ["add", "remove", "voters", "reinit", "maintenance", "restart-mysqld", "reboot", "upgrade"]),
        new("Applications and access", ["user", "audit", "proxy", "election", "token", "ring"]),
    ];

    private static readonly Heading[] OfProgram =
    [
        new("Everyday commands", ["status", "top", "dsn", "queries", "kill-session", "config", "switchover"]),
        .. OfCluster,
        new("Setup", ["sandbox", "install", "adopt-check", "agent", "stop", "completion", "version"]),
    ];

    private static readonly Heading[] OfSandbox =
    [
        new("The sandbox", ["up", "status", "mysql", "logs", "stop", "down"]),
        new("Everyday commands", ["top", "dsn", "queries", "kill-session", "config", "switchover"]),
        new("Faults to try", ["kill-node", "start", "restart-agent", "replace", "partition", "heal"]),
        .. OfCluster,
        new("Setup", ["adopt-check", "version"]),
    ];

    /// <summary>The subcommands that the help lists. Hidden ones are left out.</summary>
    public static IReadOnlyList<CommandGroup> Of(Command parent)
    {
        var listed = parent.Subcommands.Where(command => !command.Hidden).ToList();
        if (parent is not RootCommand && !CommandTree.IsSandbox(parent))
        {
            return listed.Count == 0 ? [] : [new CommandGroup("Commands", listed)];
        }

        var headings = parent is RootCommand ? OfProgram : OfSandbox;
        var byName = listed.ToDictionary(command => command.Name);
        return [.. headings.Select(GroupOf)];

        CommandGroup GroupOf(Heading heading) =>
            new(heading.Title, [.. heading.Names.Select(name => byName[name])]);
    }

    private sealed record Heading(string Title, string[] Names);
}
