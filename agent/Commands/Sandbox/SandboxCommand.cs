using System.CommandLine;
using MySqlHa.ApiClient;
using MySqlHa.Model;
using MySqlHa.Transport;

namespace MySqlHa.Sandbox;

/// <summary>
/// The command <c>mysqlha sandbox ...</c>, which <c>./sandbox</c> runs. It manages a cluster of real nodes on loopback addresses of this
/// machine.
/// </summary>
public static class SandboxCommand
{
    public const string Name = "sandbox";

    public static readonly Option<string> BaseIp = new("--base-ip")
    {
        Description = "Address of the first node; the others get the next ones. Each sandbox needs its own.",
        DefaultValueFactory = _ => SandboxPlace.DefaultBaseIp,
        HelpName = "IP",
        Recursive = true,
    };

    /// <summary>The sandbox's own commands. All others are those of mysqlha.</summary>
    public static readonly IReadOnlyList<string> OwnNames =
    [
        "up", "status", "mysql", "logs", "stop", "down",
        "kill-node", "start", "restart-agent", "replace", "partition", "heal",
    ];

    public static readonly WaitOptions ForCluster = new("the leader is writable and all followers are healthy");

    private static readonly WaitOptions ForNode = new("the node leads or follows, if enough nodes run for that");

    private static readonly Option<bool> Json = new("--json") { Description = "Print the state afterwards, as 'status --json' does" };

    public static Command Build(SandboxQuestion question)
    {
        var command = new Command(
            Name,
            """
            A cluster of real MySQL servers on this machine: three nodes on 127.0.0.11, .12 and .13, with the ports of production.
            Applications connect to port 6450 of any node. The commands of mysqlha work here without addresses or tokens.
            Exit codes: 0 done, 1 error, 2 wrong usage, 3 no leader or not writable, 4 refused with a reason, 5 outcome unknown;
            'mysql' ends with the client's own code.
            """);
        command.Options.Add(BaseIp);
        command.Subcommands.Add(Up());
        command.Subcommands.Add(Status());
        command.Subcommands.Add(Mysql());
        command.Subcommands.Add(Logs());
        command.Subcommands.Add(Kill());
        command.Subcommands.Add(Start());
        command.Subcommands.Add(Restart());
        command.Subcommands.Add(Replace(question));
        command.Subcommands.Add(Partition());
        command.Subcommands.Add(Heal());
        command.Subcommands.Add(Stop());
        command.Subcommands.Add(Down(question));
        return command;
    }

    private static Command Up()
    {
        var nodes = new Option<int?>("--nodes")
        {
            Description = "1, 3, 5 or 7 nodes, which all vote (default: unchanged, else 3). A cluster can grow, and shrink to 3",
        };
        nodes.Validators.Add(result =>
        {
            if (result.Tokens is [var token] && (!int.TryParse(token.Value, out var count) || count is not (1 or 3 or 5 or 7)))
            {
                result.AddError($"--nodes {token.Value}: use 1, 3, 5 or 7");
            }
        });
        var timing = new Option<string?>("--timing") { Description = "How soon a lost leader is replaced (default: lan)" };
        timing.MayTakeOneOf("fast", "lan", "balanced", "wan");
        var mysqld = new Option<string?>("--mysqld") { Description = "mysqld program; default: MYSQLD, else one found or downloaded" };
        var group = new Option<string?>("--group") { Description = "The service group (default: production)" };
        group.Validators.Add(result =>
        {
            if (result.Tokens is [var token] && !ServiceGroup.IsGroup(token.Value))
            {
                result.AddError($"--group: '{PlainText.OneLine(token.Value)}' is not allowed; allowed: {ServiceGroup.Allowed}");
            }
        });
        var ringOf = new Option<string?>("--ring-of")
        {
            Description = "First address of another sandbox: this one joins its ring, with a service group of its own",
            HelpName = "IP",
        };
        const string Purpose = "Creates the cluster, or starts the nodes that are not running, and shows how to connect";
        var backup = Folder("--backup", "Folder to back the cluster up to: base copies, and each commit within a second");
        var from = Folder("--restore-from", "Folder with backups: a new sandbox is restored from them");
        var to = new Option<string?>("--to")
        {
            Description = "With --restore-from: latest, a time (2026-12-31T23:59:00Z) or a GTID (UUID:NUMBER). Default: latest",
            HelpName = "WHEN",
        };
        var zone = new Option<string?>("--time-zone")
        {
            Description = "With --restore-from: time zone of the cluster's machines, for backups that record none", HelpName = "ZONE",
        };
        var xa = new Option<string?>("--prepared-xa")
        {
            Description = "With --restore-from: how prepared XA transactions end, as in 'mysqlha restore'", HelpName = "HOW",
        };
        var oneFlush = Switch("--one-flush", "Let a commit wait for one disk flush instead of two (default: unchanged, else two)");
        var twoFlushes = Switch("--no-one-flush", "Return to two disk flushes for a commit");
        var command = new Command("up", Purpose)
        {
            nodes, timing, mysqld, group, ringOf, backup, from, to, zone, xa, oneFlush, twoFlushes, Json,
        };
        StandbyOptions.AddTo(command);
        AuditOptions.AddTo(command);
        command.Validators.Add(result =>
        {
            if (result.GetValue(oneFlush) && result.GetValue(twoFlushes))
            {
                result.AddError("--one-flush and --no-one-flush: pass only one of them");
            }

            if (Array.Find([to, zone, xa], option => result.GetValue(option) is not null) is { } given && result.GetValue(from) is null)
            {
                result.AddError($"{given.Name}: requires --restore-from");
            }
        });
        return WithAction(
            ForCluster.AddTo(command),
            async (place, census, parsed, cancellation) => await new SandboxUp(place, census, Messages(parsed)).RunAsync(
                new UpOptions(
                    parsed.GetValue(nodes),
                    parsed.GetValue(timing),
                    parsed.GetValue(mysqld),
                    parsed.GetValue(group),
                    parsed.GetValue(ringOf))
                {
                    Waits = ForCluster.Waits(parsed),
                    Standby = StandbyOptions.Read(parsed),
                    OneFlush = parsed.GetValue(oneFlush) ? true : parsed.GetValue(twoFlushes) ? false : null,
                    Audit = AuditOptions.TablesOf(parsed),
                    EndsAudit = parsed.GetValue(AuditOptions.Off),
                    Backup = parsed.GetValue(backup) is { } folder ? Path.GetFullPath(folder) : null,
                    Restore = parsed.GetValue(from) is { } copies
                        ? new RestoreFrom(Path.GetFullPath(copies), parsed.GetValue(to), parsed.GetValue(zone), parsed.GetValue(xa))
                        : null,
                },
                cancellation));

        static Option<string?> Folder(string name, string what) => new(name) { Description = what, HelpName = "FOLDER" };
        static Option<bool> Switch(string name, string what) => new(name) { Description = what, Arity = ArgumentArity.Zero };
    }

    private static Command Status()
    {
        var json = new Option<bool>("--json") { Description = "Print JSON: that of 'mysqlha status', with nodes and the client's account" };
        return WithAction(
            new Command("status", "Shows the leader and the state of each node") { StatusCheck.Option, json },
            async (place, census, parsed, cancellation) =>
                await Actions(place, census).StatusAsync(parsed.GetValue(json), parsed.GetValue(StatusCheck.Option), cancellation));
    }

    private static Command Mysql()
    {
        var words = new Argument<string[]>("target")
        {
            Description = "leader (default), follower or a node; then, after --, arguments of the mysql client",
            Arity = ArgumentArity.ZeroOrMore,
        };
        return WithAction(
            new Command("mysql", "Runs the mysql client on a node, with the application's account") { words },
            async (place, census, parsed, cancellation) =>
            {
                var all = parsed.GetValue(words) ?? [];
                var named = all is [var first, ..]
                    && (first is "leader" or "follower" || first.All(char.IsAsciiDigit) || place.Find(first) is not null);
                var node = await Actions(place, census).FindAsync(named ? all[0] : "leader", cancellation);
                return await Actions(place, census).MysqlAsync(node, named ? all.Skip(1) : all, cancellation);
            });
    }

    private static Command Logs()
    {
        var node = Number();
        var follow = new Option<bool>("--follow", "-f") { Description = "Keep printing new lines" };
        var mysqld = new Option<bool>("--mysqld") { Description = "mysqld's error log instead of the agent's" };
        return WithAction(
            new Command("logs", "Shows the log of a node's agent") { node, follow, mysqld },
            async (place, census, parsed, cancellation) => await Actions(place, census).LogsAsync(
                place.Required().Node(parsed.GetRequiredValue(node)), parsed.GetValue(mysqld), parsed.GetValue(follow), cancellation));
    }

    private static Command Kill()
    {
        var target = new Argument<string>("node")
        {
            Description = "leader (default), or a node's number, name or address",
            DefaultValueFactory = _ => "leader",
        };
        var machine = new Option<bool>("--machine") { Description = "Agent and mysqld at once, like a power failure (default)" };
        var agent = new Option<bool>("--agent") { Description = "Only the agent" };
        var mysqld = new Option<bool>("--mysqld") { Description = "Only mysqld" };
        var guard = new Option<bool>("--guard") { Description = "Only the guard" };
        var freeze = new Option<bool>("--freeze") { Description = "Freeze (SIGSTOP) instead; 'start' resumes it. The guard keeps running" };
        var command = new Command("kill-node", "Kills a node with kill -9") { target, machine, agent, mysqld, guard, freeze, Json };
        command.Validators.Add(result =>
        {
            if (new[] { machine, agent, mysqld, guard }.Count(result.GetValue) > 1)
            {
                result.AddError("only one of --machine, --agent, --mysqld and --guard is allowed");
            }
        });
        return WithAction(
            command,
            async (place, census, parsed, cancellation) =>
            {
                var node = await Actions(place, census).FindAsync(parsed.GetRequiredValue(target), cancellation);
                var only = parsed.GetValue(guard);
                var what = new KillTargets(
                    !only && !parsed.GetValue(mysqld), !only && !parsed.GetValue(agent), parsed.GetValue(freeze), only);
                return await Faults(place, census, parsed).KillAsync(node, what);
            });
    }

    private static Command Start()
    {
        var node = Number();
        return WithAction(
            ForNode.AddTo(new Command("start", "Starts a dead node, or resumes a frozen one") { node, Json }),
            async (place, census, parsed, cancellation) =>
            {
                if (place.Settings is null)
                {
                    using var only = await place.LockAsync(cancellation);
                    place.Prepare(new SandboxSettings(3, "lan", Mysqld.Choose(null, null)));
                }

                var chosen = place.Node(parsed.GetRequiredValue(node));
                _ = await Faults(place, census, parsed).StartAsync(chosen, cancellation);
                return await WaitForNodeAsync(place, census, parsed, chosen, cancellation);
            });
    }

    private static Command Restart()
    {
        var node = Number();
        return WithAction(
            new Command("restart-agent", "Restarts a node's agent; its mysqld keeps running") { node, Json },
            async (place, census, parsed, cancellation) =>
                await Faults(place, census, parsed).RestartAsync(place.Required().Node(parsed.GetRequiredValue(node)), cancellation));
    }

    private static Command Replace(SandboxQuestion question)
    {
        var node = Number();
        const string Purpose = "Replaces a node as if its machine were new: its data is deleted and cloned from the others";
        return WithAction(
            ForNode.AddTo(new Command("replace", Purpose) { node, question.Yes, Json }),
            async (place, census, parsed, cancellation) =>
            {
                var chosen = place.Required().Node(parsed.GetRequiredValue(node));
                if (!question.MayDelete(parsed, chosen))
                {
                    return ExitCodes.Refused;
                }

                _ = await Faults(place, census, parsed).ReplaceAsync(chosen, cancellation);
                return await WaitForNodeAsync(place, census, parsed, chosen, cancellation);
            });
    }

    private static async Task<int> WaitForNodeAsync(
        SandboxPlace place, SandboxCensus census, ParseResult parsed, SandboxNode node, CancellationToken cancellation)
    {
        if (ForNode.Waits(parsed))
        {
            await new SandboxUp(place, census, Messages(parsed)).WaitForAsync(node, cancellation);
        }

        return ExitCodes.Ok;
    }

    private static Command Partition()
    {
        var node = Number();
        var clients = new Option<bool>("--from-clients") { Description = "Cut it off from everything, including clients and this command" };
        return WithAction(
            new Command("partition", "Cuts a node off from the other nodes (needs root)") { node, clients, Json },
            async (place, census, parsed, cancellation) => await Faults(place, census, parsed).PartitionAsync(
                place.Required().Node(parsed.GetRequiredValue(node)), parsed.GetValue(clients), cancellation));
    }

    private static Command Heal() =>
        WithAction(
            new Command("heal", "Reconnects all nodes (needs root)") { Json },
            async (place, census, parsed, cancellation) => await Faults(place.Required(), census, parsed).HealAsync(cancellation));

    private static Command Stop() => WithAction(
        new Command("stop", "Stops every process of the sandbox; 'up' starts it again with its data"),
        (place, census, _, cancellation) => DownAsync(place, census, keepData: true, cancellation));

    private static Command Down(SandboxQuestion question)
    {
        var keep = new Option<bool>("--keep-data") { Description = "Keep the data for the next 'up'" };
        return WithAction(
            new Command("down", "Stops every process of the sandbox and removes its data") { keep, question.Yes },
            (place, census, parsed, cancellation) => parsed.GetValue(keep) || place.Settings is null || question.MayDelete(parsed, place)
                ? DownAsync(place, census, parsed.GetValue(keep), cancellation)
                : Task.FromResult(ExitCodes.Refused));
    }

    private static async Task<int> DownAsync(SandboxPlace place, SandboxCensus census, bool keepData, CancellationToken cancellation)
    {
        if (place.Settings is null)
        {
            await new NetworkPartition(place).HealIfAbleAsync(cancellation);
            Console.WriteLine($"there is no sandbox at {place.BaseIp}");
            return ExitCodes.Ok;
        }

        return await new SandboxFaults(place, census, Console.Out).DownAsync(keepData, cancellation);
    }

    private static Argument<string> Number() => new("node") { Description = "A node's number, name or address: 2, node2, 127.0.0.12" };

    private static SandboxActions Actions(SandboxPlace place, SandboxCensus census) => new(place.Required(), census, Console.Out);

    private static SandboxFaults Faults(SandboxPlace place, SandboxCensus census, ParseResult parsed) =>
        new(place, census, Messages(parsed));

    /// <summary>Where text for people goes: with <c>--json</c>, not to standard output.</summary>
    public static TextWriter Messages(ParseResult parsed) => parsed.GetValue(Json) ? Console.Error : Console.Out;

    private static Command WithAction(Command command, Func<SandboxPlace, SandboxCensus, ParseResult, CancellationToken, Task<int>> work)
    {
        command.SetAction(async (parsed, cancellation) =>
        {
            try
            {
                var place = SandboxPlace.At(parsed.GetRequiredValue(BaseIp), SandboxPlace.DefaultHome());
                using var census = new SandboxCensus();
                var code = await work(place, census, parsed, cancellation);
                if (parsed.GetValue(Json))
                {
                    _ = await Actions(place, census).StatusAsync(json: true, check: false, cancellation);
                }

                return code;
            }
            catch (SandboxException e)
            {
                Console.Error.WriteLine($"sandbox: {e.Message}");
                return e.Exit;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or RingKeyException)
            {
                Console.Error.WriteLine($"sandbox: {e.Message}");
                return ExitCodes.Error;
            }
            catch (OperationCanceledException)
            {
                Console.Error.WriteLine("sandbox: interrupted; the nodes keep running");
                return ExitCodes.Error;
            }
        });
        return command;
    }
}
