using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using MySqlHa.ApiClient;
using MySqlHa.Configuration;
using MySqlHa.Model;
using MySqlHa.Sandbox;
using MySqlHa.Transport;

namespace MySqlHa.Cli;

/// <summary>The program's command line.</summary>
public static class MysqlhaCommand
{
    /// <summary>Longer than an agent needs for an orderly stop after SIGTERM or SIGINT.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Commands that manage processes on this machine, which needs Linux. All others only talk to nodes, and run on any system.
    /// </summary>
    private static readonly string[] OnLinux =
        ["agent", "guard", "proxy", "stop", "restore", "restore-schema", "staging-copy", SandboxCommand.Name];

    /// <param name="runAgent">Runs the node until the token is cancelled; returns the exit code.</param>
    /// <param name="runGuard">
    /// Guards the mysqld below a data directory, for ever or until neither agent nor mysqld runs; returns the exit code.
    /// </param>
    public static RootCommand Build(
        Func<AgentOptions, CancellationToken, Task<int>> runAgent, Func<string, bool, int> runGuard)
    {
        var root = new RootCommand(
            $"Runs, shows and changes a MySQL cluster that repairs itself.\n{ExitCodes.Help}")
        {
            StatusCommand.Build(),
            InstallCommand.Build(),
            AgentCommand.Build(runAgent),
            StopCommand.Build(),
            CompletionCommand.Build(),
            BuildSandbox(),
            Hidden(GuardCommand.Build(runGuard)),
            Hidden(AwsWatchCommand.Build()),
            Hidden(StackCommand.Build()),
        };
        Array.ForEach(ClusterCommands(inSandbox: false), root.Subcommands.Add);
        return root;
    }

    private static Command BuildSandbox()
    {
        var question = new SandboxQuestion(Confirmation.Yes, Confirmation.IsAgreed);
        var sandbox = SandboxCommand.Build(question);
        LinkCommand.AddToUp(sandbox);
        Array.ForEach(ClusterCommands(inSandbox: true), sandbox.Subcommands.Add);
        return sandbox;
    }

    /// <summary>The commands that <c>./sandbox</c> has too. There, <see cref="SandboxTarget"/> supplies addresses and files.</summary>
    private static Command[] ClusterCommands(bool inSandbox) =>
    [
        ProxyCommand.Build(),
        AdoptCheckCommand.Build(),
        TopCommand.Build(),
        CensusCommand.Build(),
        ServicesCommand.Build(),
        HistoryCommand.Build(),
        ExplainCommand.Build(),
        ExplainCodeCommand.Build(),
        ReportCommand.Build(),
        RoleCommand.Build(),
        DsnCommand.Build(),
        WaitCommand.Build(),
        SwitchoverCommand.Build(),
        FailoverCommand.Build(),
        StepDownCommand.Build(),
        DrillCommand.Build(),
        ElectionCommand.Build(),
        PauseCommand.Build(),
        ResumeCommand.Build(),
        MaintenanceCommand.Build(),
        ConfigCommand.Build(),
        UserCommand.Build(),
        QueriesCommand.Build(),
        CompareCommand.Build(),
        LinkCommand.Build(),
        PromoteCommand.Build(),
        StandbyCommand.Build(),
        RebootCommand.Build(),
        UpgradeCommand.Build(),
        ReinitCommand.Build(),
        VotersCommand.Build(),
        AddCommand.Build(),
        RemoveCommand.Build(),
        RestoreCommand.Build(),
        RingCommand.Build(),
        TokenCommand.Build(),
        VersionCommand.Build(),
        QueriesCommand.BuildKill(),
        RestartCommand.Build(),
        ImportCommand.Build(),
        BackupCommand.Build(inSandbox),
        AuditCommand.Build(inSandbox),
        RestoreSchemaCommand.Build(inSandbox),
        StagingCopyCommand.Build(inSandbox),
        inSandbox ? UndoCommand.BuildForSandbox() : UndoCommand.Build(),
    ];

    private static Command Hidden(Command command)
    {
        command.Hidden = true;
        return command;
    }

    /// <summary>Runs the one command of this process, which may therefore change what the whole process trusts.</summary>
    public static Task<int> RunAsProgramAsync(RootCommand root, IReadOnlyList<string> args)
    {
        SystemCertificates.MayBeIgnored = true;
        return RunAsync(root, args, Console.Out, Console.Error);
    }

    /// <summary>Parses the arguments and runs the command; invalid arguments return <see cref="ExitCodes.Usage"/>.</summary>
    public static Task<int> RunAsync(
        RootCommand root, IReadOnlyList<string> args, TextWriter output, TextWriter error) =>
        RunAsync(root, args, output, error, OperatingSystem.IsLinux());

    internal static async Task<int> RunAsync(
        RootCommand root,
        IReadOnlyList<string> args,
        TextWriter output,
        TextWriter error,
        bool isLinux,
        TimeProvider? clock = null)
    {
        ParseResult parse;
        try
        {
            parse = root.Parse(AddImpliedHelp(root, args));
        }
        catch (InvalidOperationException e)
        {
            // A command's validator has read an option whose value is missing, repeated or invalid.
            var isSandbox = args is [SandboxCommand.Name, ..];
            var program = isSandbox ? CommandTree.SandboxScript : CommandTree.Program;
            await error.WriteLineAsync(PlainText.OneLine(e.Message));
            await error.WriteLineAsync(UsageErrors.Hint(program));
            return ExitCodes.Usage;
        }

        var wantsHelp = parse.Action is HelpAction;
        if (!wantsHelp && UsageErrors.UnknownOption(parse) is { } unknownOption)
        {
            await error.WriteLineAsync(unknownOption);
            return ExitCodes.Usage;
        }

        var wantsUnknownHelp = wantsHelp && UsageErrors.UnknownCommand(parse) is not null;
        if (parse.Action is ParseErrorAction || wantsUnknownHelp)
        {
            await error.WriteLineAsync(UsageErrors.Describe(parse));
            return ExitCodes.Usage;
        }

        if (wantsHelp)
        {
            CommandHelp.Write(parse.CommandResult.Command, output);
            return ExitCodes.Ok;
        }

        var first = FirstWord(parse.CommandResult);
        if (!isLinux && OnLinux.Contains(first))
        {
            await error.WriteLineAsync(
                $"mysqlha: '{first}' works on Linux only; commands that ask nodes work here too");
            return ExitCodes.Usage;
        }

        var configuration = new TimedInvocation(clock ?? TimeProvider.System)
        {
            Output = output,
            Error = error,
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = StopTimeout,
        };
        try
        {
            return await parse.InvokeAsync(configuration);
        }
        catch (SandboxException e)
        {
            await error.WriteLineAsync($"sandbox: {e.Message}");
            return e.Exit;
        }
    }

    /// <summary>
    /// Adds <c>--help</c>, so that <c>mysqlha</c>, <c>mysqlha help</c>, <c>mysqlha ring</c> and <c>mysqlha help ring new</c> show help.
    /// </summary>
    private static IReadOnlyList<string> AddImpliedHelp(Command command, IReadOnlyList<string> args)
    {
        var past = 0;
        while (past < args.Count && Subcommand(command, args[past]) is { } named)
        {
            command = named;
            past++;
        }

        if (command.Subcommands.Count == 0)
        {
            return args;
        }

        if (past == args.Count)
        {
            return command.Action is null ? [.. args, "--help"] : args;
        }

        return args[past] == "help" ? [.. args.Take(past), .. args.Skip(past + 1), "--help"] : args;
    }

    private static Command? Subcommand(Command command, string name) =>
        command.Subcommands.FirstOrDefault(below => below.Name == name);

    private static string FirstWord(CommandResult result) =>
        result.Parent is CommandResult { Parent: CommandResult } above
            ? FirstWord(above)
            : result.Command.Name;
}
