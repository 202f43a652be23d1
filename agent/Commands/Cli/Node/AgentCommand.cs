using System.CommandLine;
using MySqlHa.ApiClient;
using MySqlHa.Configuration;

namespace MySqlHa.Cli;

/// <summary>
/// <c>mysqlha agent</c>: runs the agent of one node. Its options correspond to the keys of the configuration, and override them.
/// </summary>
internal static class AgentCommand
{
    public static Command Build(Func<AgentOptions, CancellationToken, Task<int>> run)
    {
        var config = Text(
            "--config", "YAML configuration file; command line options override it", "FILE");
        var peers = new Option<string[]>("--peer")
        {
            Description = "Another node; may be repeated", HelpName = "HOST[:9638]",
        };
        var adopt = new Option<bool>("--adopt")
        {
            Description = "Create the cluster with the existing MySQL data",
        };
        var oneFlush = new Option<bool>("--one-flush")
        {
            Description = "Let a commit wait for one disk flush instead of two",
        };
        Option<bool>[] switches = [adopt, oneFlush];
        var check = new Option<bool>("--check") { Description = "Only check the configuration" };
        Option<string?>[] texts =
        [
            Text("--group", "Service group (default: default)", "NAME"),
            Text(
                "--topology",
                "leader: a node of a cluster; standalone: a single node (default: leader)",
                "KIND"),
            Text("--name", "Name of this node (default: host name)", "NAME"),
            Text("--listen", "IP address of this node", "IP"),
            Text("--data", "Directory for MySQL's data, the agent's state and secrets", "DIR"),
            Text("--ring-key", "Ring key file, created with 'mysqlha ring new'", "FILE"),
            Text("--mysqld", "mysqld 8.4 or 9.x (default: the one in PATH)", "FILE"),
            Text(
                "--timing",
                "How soon a lost leader is replaced: fast, lan, balanced or wan (default: lan)",
                "PRESET"),
            Text("--voters", "Number of voters: 3, 5 or 7 (default: 3)", "COUNT"),
            Text(
                "--standby-of",
                "Create the cluster as a standby of this one in 'backup.to': its id, or auto",
                "CLUSTER"),
        ];
        const string Description =
            "Runs the agent of this node until it receives SIGTERM or SIGINT";
        var command = new Command("agent", Description) { config, peers, adopt, oneFlush, check };
        foreach (var text in texts)
        {
            command.Options.Add(text);
        }

        command.SetAction(StartAsync);
        return command;

        Task<int> StartAsync(ParseResult parse, CancellationToken cancellation)
        {
            var file = parse.GetValue(config);
            var flags = Flags(parse, texts, peers, switches);
            return RunAsync(parse, file, flags, parse.GetValue(check) ? null : run, cancellation);
        }
    }

    private static Option<string?> Text(string name, string description, string help) =>
        new(name) { Description = description, HelpName = help };

    private static Dictionary<string, IReadOnlyList<string>> Flags(
        ParseResult parse,
        Option<string?>[] texts,
        Option<string[]> peers,
        Option<bool>[] switches)
    {
        var flags = new Dictionary<string, IReadOnlyList<string>>();
        foreach (var option in texts)
        {
            if (parse.GetValue(option) is { } text)
            {
                flags[option.Name.TrimStart('-')] = [text];
            }
        }

        if (parse.GetValue(peers) is { Length: > 0 } given)
        {
            flags["peers"] = given;
        }

        foreach (var option in switches.Where(one => parse.GetResult(one) is { Implicit: false }))
        {
            flags[option.Name.TrimStart('-')] = [parse.GetValue(option) ? "true" : "false"];
        }

        return flags;
    }

    private static async Task<int> RunAsync(
        ParseResult parse,
        string? config,
        Dictionary<string, IReadOnlyList<string>> flags,
        Func<AgentOptions, CancellationToken, Task<int>>? run,
        CancellationToken cancellation)
    {
        var error = parse.InvocationConfiguration.Error;
        try
        {
            var options = AgentOptionsFile.Load(config, flags);
            if (run is null)
            {
                var good = $"{options.Name} of group {options.Group}: the configuration is valid";
                parse.InvocationConfiguration.Output.WriteLine(good);
                // The check may run on another machine, or before everything is installed, so these are not errors of the file.
                var missing = StartChecks.Problems(options);
                if (missing.Count > 0)
                {
                    error.WriteLine(
                        "the agent cannot start on this machine yet:\n  "
                        + $"{string.Join("\n  ", missing)}");
                }

                return ExitCodes.Ok;
            }

            var problems = StartChecks.Problems(options);
            if (problems.Count > 0)
            {
                throw new ConfigurationException(problems);
            }

            return await run(options, cancellation);
        }
        catch (ConfigurationException e)
        {
            error.WriteLine(
                $"mysqlha: the agent cannot start with this configuration ({e.Problems.Length} "
                + "to fix):");
            foreach (var problem in e.Lines)
            {
                error.WriteLine($"  {problem}");
            }

            return ExitCodes.Usage;
        }
    }
}
