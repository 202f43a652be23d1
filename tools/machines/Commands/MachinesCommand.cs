using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using MySqlHa.Machines.Hosts;

namespace MySqlHa.Machines.Commands;

/// <summary><c>./sandbox VERB --machines</c>: the stack of <c>infra/</c> on machines of this host, and commands to manage them.</summary>
public static class MachinesCommand
{
    private static readonly Option<string> Home = new("--home")
    {
        Description = "Folder of the machines and the stack's state. Each folder has its own stack.",
        DefaultValueFactory = _ => Environment.GetEnvironmentVariable("MYSQLHA_MACHINES_HOME") ?? ".sandbox/machines",
        Recursive = true,
    };

    private static readonly Argument<string> Node = new("node") { Description = "leader or a node's number, from 1" };

    /// <summary>Usage errors exit with 2 and print one line each. The help shows commands as users type them.</summary>
    public static async Task<int> RunAsync(string[] args, TextWriter output, TextWriter error)
    {
        var root = Build();
        var parse = root.Parse(args);
        if (parse.Action is ParseErrorAction)
        {
            await error.WriteAsync(string.Concat(parse.Errors.Select(e => $"machines: {e.Message}\n")));
            await error.WriteLineAsync("For usage, run './sandbox --help --machines', or add --help after a command.");
            return 2;
        }

        if (parse.Action is not HelpAction)
        {
            return await parse.InvokeAsync();
        }

        using var said = new StringWriter();
        var code = await parse.InvokeAsync(new InvocationConfiguration { Output = said, Error = error });
        await output.WriteAsync(said.ToString().Replace($"  {root.Name} ", "  ./sandbox --machines ", StringComparison.Ordinal));
        return code;
    }

    public static RootCommand Build()
    {
        var command = new RootCommand(
            """
            The stack of infra/, run for real on machines of this host: each a container with systemd, sshd, address and disk of its own.
            The engine and the cloud are stand-ins; the program, ssh, the installation and the cluster are real. Needs root.
            Exit codes: 0 done, 1 error, 2 wrong usage; 'ssh' ends with the command's own code.
            """) { Home };
        Command[] all =
            [Up(), Preview(), Status(), Outputs(), Ssh(), Kill(), Start(), Remove(), Heal(), ConsoleText(), Down()];
        foreach (var subcommand in all)
        {
            command.Subcommands.Add(subcommand);
        }

        return command;
    }

    private static Command Up()
    {
        var options = new UpOptions();
        return WithAction(
            options.AddTo(new Command("up", "Creates or updates the machines and the cluster, then prints the outputs")),
            (actions, parsed, cancellation) => actions.UpAsync(options.Read(parsed), preview: false, cancellation));
    }

    private static Command Preview()
    {
        var options = new UpOptions();
        return WithAction(
            options.AddTo(new Command("preview", "Shows what up would do")),
            (actions, parsed, cancellation) => actions.UpAsync(options.Read(parsed), preview: true, cancellation));
    }

    private static Command Status()
    {
        var json = new Option<bool>("--json") { Description = "For scripts" };
        return WithAction(
            new Command("status", "Lists the machines and their roles") { json },
            (actions, parsed, cancellation) => actions.StatusAsync(parsed.GetValue(json), cancellation));
    }

    private static Command Outputs()
    {
        var secrets = new Option<bool>("--show-secrets") { Description = "Includes secret outputs" };
        var json = new Option<bool>("--json") { Description = "For scripts" };
        return WithAction(
            new Command("outputs", "Prints the stack's outputs of the last up") { secrets, json },
            (actions, parsed, _) => Task.FromResult(actions.Outputs(parsed.GetValue(secrets), parsed.GetValue(json))));
    }

    private static Command Ssh()
    {
        var words = new Argument<string[]>("command")
        {
            Description = "After --: a command to run there",
            Arity = ArgumentArity.ZeroOrMore,
        };
        return WithAction(
            new Command("ssh", "Opens a session on a machine, as its user with sudo") { Node, words },
            (actions, parsed, cancellation) => actions.SshAsync(parsed.GetRequiredValue(Node), parsed.GetValue(words) ?? [], cancellation));
    }

    private static Command Kill() => WithAction(
        new Command("kill", "Cuts a machine's power") { Node },
        (actions, parsed, cancellation) => actions.KillAsync(parsed.GetRequiredValue(Node), cancellation));

    private static Command Start() => WithAction(
        new Command("start", "Boots a machine that is off") { Node },
        (actions, parsed, cancellation) => actions.StartAsync(parsed.GetRequiredValue(Node), cancellation));

    private static Command Remove() => WithAction(
        new Command("delete", "Deletes a machine with its disk, without updating the stack; its data volume stays") { Node },
        (actions, parsed, cancellation) => actions.DeleteAsync(parsed.GetRequiredValue(Node), cancellation));

    private static Command Heal() => WithAction(
        new Command("heal", "Removes a machine's injected fault") { Node },
        (actions, parsed, cancellation) => actions.HealAsync(parsed.GetRequiredValue(Node), cancellation));

    private static Command ConsoleText() => WithAction(
        new Command("console", "Prints a machine's console output") { Node },
        (actions, parsed, cancellation) => actions.ConsoleAsync(parsed.GetRequiredValue(Node), cancellation));

    private static Command Down()
    {
        var force = new Option<bool>("--force") { Description = "Ignores the stack's state, even if protected or damaged" };
        return WithAction(
            new Command("down", "Destroys the stack; leaves no machine, volume, interface, mount or process of it") { force },
            (actions, parsed, cancellation) => actions.DownAsync(parsed.GetValue(force), cancellation));
    }

    private static Command WithAction(Command command, Func<MachineActions, ParseResult, CancellationToken, Task<int>> work)
    {
        command.SetAction(async (parsed, cancellation) =>
        {
            try
            {
                return await work(new MachineActions(new MachinePlace(parsed.GetRequiredValue(Home)), Console.Out), parsed, cancellation);
            }
            catch (MachinesException e)
            {
                Console.Error.WriteLine($"machines: {e.Message}");
                return 1;
            }
        });
        return command;
    }
}
