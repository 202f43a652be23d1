using System.Collections.Immutable;
using System.CommandLine;
using MySqlHa.ApiClient;
using MySqlHa.Configuration;
using MySqlHa.Model;
using MySqlHa.Sandbox;
using MySqlHa.Transport;

namespace MySqlHa.Cli;

/// <summary>
/// <c>mysqlha ring rotate</c>: does one step of replacing the ring key, in one node's file. The agent notices the change by itself. Before
/// a node uses the new key, all members must accept it, and before it drops the old key, all must use the new one. So this asks the members
/// of all groups of the ring.
/// </summary>
internal static class RingRotateCommand
{
    /// <summary>An agent checks its file every second, and reports a change at once.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private static readonly Option<string?> KeyFile = new("--ring-key")
    {
        Description = "This node's ring key file. "
            + "Default: the one in ./agent.yaml or /etc/mysqlha/agent.yaml",
        HelpName = "FILE",
    };

    private static readonly Option<string> NewFile = new("--new")
    {
        Description = "File with the new key, "
            + "created once with 'mysqlha ring new' and copied to every node",
        HelpName = "NEWFILE",
        Required = true,
    };

    private static readonly Option<string> Step = new("--step")
    {
        Description = "accept: also accept the new key; use: use it; finish: drop the old one. "
            + "Each on all nodes before the next",
        Required = true,
    };

    private static readonly Option<bool> Unchecked = new("--unchecked")
    {
        Description = "Do not check the members' progress; "
            + "a member that missed the previous step is then refused",
    };

    static RingRotateCommand() =>
        Step.TakeOneOf([.. Enum.GetNames<RotationStep>().Select(n => n.ToLowerInvariant())]);

    public static Command Build()
    {
        const string Description = "Replaces the ring key while the cluster runs, in three steps; "
            + "do each on all nodes before the next";
        var command = new Command("rotate", Description)
        {
            KeyFile, NewFile, Step, Unchecked, ClientOptions.Json, ClientOptions.Address,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parse, CancellationToken cancellation)
    {
        var configuration = parse.InvocationConfiguration;
        try
        {
            var file = parse.GetValue(KeyFile) ?? RingCommand.UsualFile(parse)
                ?? throw new ClientException(
                    ExitCodes.Usage, "no ring key is known: give --ring-key FILE");
            var wanted = Enum.Parse<RotationStep>(parse.GetRequiredValue(Step), ignoreCase: true);
            var isChecked = !parse.GetValue(Unchecked);
            var addresses = isChecked ? await AddressesAsync(parse, file, cancellation) : null;
            var newFile = parse.GetRequiredValue(NewFile);
            await RotateAsync(file, newFile, wanted, addresses, parse, cancellation);
            return ExitCodes.Ok;
        }
        catch (ClientException e)
        {
            await CommandOutput.PrintErrorAsync(parse, e.Message);
            return e.ExitCode;
        }
        catch (RingKeyException e)
        {
            await CommandOutput.PrintErrorAsync(parse, e.Message);
            return ExitCodes.Error;
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            configuration.Error.WriteLine("mysqlha: interrupted");
            return ExitCodes.Error;
        }
    }

    private static async Task<IReadOnlyList<PeerAddress>> AddressesAsync(
        ParseResult parse, string file, CancellationToken cancellation)
    {
        if (SandboxTarget.Of(parse) is { } sandbox)
        {
            return SandboxTarget.Addresses(parse, sandbox);
        }

        var given = parse.GetValue(ClientOptions.Address) ?? [];
        var hosts = await NodeAddresses.OfMembersAsync(
            given, others => ClientOf(others, file), cancellation);
        return NodeAddresses.Of(hosts);
    }

    private static ClusterClient ClientOf(IReadOnlyList<PeerAddress> addresses, string keyFile) =>
        new(addresses, Credentials.Find(null, null, keyFile, plain: false, addresses));

    private static async Task RotateAsync(
        string file,
        string newFile,
        RotationStep step,
        IReadOnlyList<PeerAddress>? addresses,
        ParseResult parse,
        CancellationToken cancellation)
    {
        var now = RingKeys.Load(file);
        var next = RingKey.Load(newFile);
        RingKeys? after;
        try
        {
            after = RingRotation.After(now, next, step);
        }
        catch (RingKeyException e)
        {
            throw new ClientException(ExitCodes.Refused, $"ring key {file}: {e.Message}");
        }

        var output = CommandOutput.Messages(parse);
        var word = step.ToString().ToLowerInvariant();
        if (after is null)
        {
            output.WriteLine($"{file} was not changed: step {word} is already done");
        }
        else
        {
            if (addresses is not null && step != RotationStep.Accept)
            {
                var clock = TimedInvocation.ClockOf(parse);
                await RequireMembersAsync(file, next, step, addresses, clock, cancellation);
            }

            RingKeyFile.Replace(file, after);
            output.WriteLine(
                $"step {word} is done for {file}; its agent applies it within two seconds");
        }

        RingCommand.PrintKeys(parse, after ?? now);
        output.WriteLine(step == RotationStep.Finish
            ? "clients and client.cnf's copies need a CA file with the new key from now on;"
                + " when all nodes are done, give them one without the old key: 'mysqlha dsn --write-ca FILE'"
            : "before step finish, give all clients and client.cnf's copies a CA file with both keys: 'mysqlha dsn --write-ca FILE'");
        output.WriteLine(RingRotation.Next(after ?? now, next) is { Length: > 0 } todo
            ? $"next, when all nodes have done this step: --step {todo}"
            : "nothing is left to do on this node");
    }

    /// <summary>Waits a little, because a node that has just done the previous step is about to report it.</summary>
    private static async Task RequireMembersAsync(
        string file,
        RingKey next,
        RotationStep step,
        IReadOnlyList<PeerAddress> addresses,
        TimeProvider clock,
        CancellationToken cancellation)
    {
        using var client = ClientOf(addresses, file);
        var began = clock.GetTimestamp();
        while (true)
        {
            var view = await client.ViewAsync(cancellation);
            var inOwnGroup = Missing(view, next.Fingerprint, step);
            var elsewhere = await MissingElsewhereAsync(
                client, file, view.ServiceGroup, next.Fingerprint, step, cancellation);
            List<string> missing = [.. inOwnGroup, .. elsewhere];
            if (missing.Count == 0 && view.Members.Any(m => m.IsMember()))
            {
                return;
            }

            if (clock.GetElapsedTime(began) >= Timeout)
            {
                var why = string.Join("; ", missing.DefaultIfEmpty("no members are known yet"));
                var previous = step == RotationStep.Use ? "accept" : "use";
                throw new ClientException(
                    ExitCodes.Refused,
                    $"{file} was not changed: {why}. Do --step {previous} on every node first; "
                    + "remove a member that is permanently lost, or pass --unchecked");
            }

            await Task.Delay(TimeSpan.FromSeconds(0.5), clock, cancellation);
        }
    }

    /// <summary>Returns a sentence for each member that would refuse a node after this step, or would be refused by it.</summary>
    internal static IReadOnlyList<string> Missing(
        ClusterView view, string fingerprint, RotationStep step) =>
    [
        .. from m in view.Members
           where m.IsMember()
           let problem = ProblemOf(m, fingerprint, step)
           where problem is not null
           select $"{m.Name} at {m.Address.Host} {problem}",
    ];

    private static string? ProblemOf(MemberView member, string fingerprint, RotationStep step)
    {
        if (member.RingKeys.IsEmpty)
        {
            return "cannot be reached, or does not report its keys";
        }

        return step switch
        {
            RotationStep.Use when !member.RingKeys.Contains(fingerprint) =>
                $"does not accept the new key {fingerprint} yet",
            RotationStep.Finish when member.RingKeys[0] != fingerprint =>
                $"does not use the new key {fingerprint} yet",
            _ => null,
        };
    }

    /// <summary>The same for the other groups of the ring; each is asked through its own members.</summary>
    private static async Task<List<string>> MissingElsewhereAsync(
        ClusterClient client,
        string file,
        ServiceGroup own,
        string fingerprint,
        RotationStep step,
        CancellationToken cancellation)
    {
        var missing = new List<string>();
        ImmutableArray<GroupView> groups;
        try
        {
            groups = await ServicesCommand.AskAsync(client, cancellation);
        }
        catch (ClientException e)
        {
            return [$"the other groups of the ring cannot be listed: {e.Message}"];
        }

        foreach (var group in groups.Where(g => g.Group != own))
        {
            var living = group.Members
                .Where(m => m.Liveness is MemberLiveness.Alive or MemberLiveness.Suspect)
                .Select(m => new PeerAddress(m.Address.Host, m.Address.HttpPort))
                .ToList();
            try
            {
                using var its = ClientOf(living, file);
                var view = await its.ViewAsync(cancellation);
                missing.AddRange(Missing(view, fingerprint, step).Select(m => $"{group.Group}: {m}"));
            }
            catch (ClientException e)
            {
                var why = living.Count == 0 ? "no member is alive" : e.Message;
                missing.Add($"{group.Group}: {why}");
            }
        }

        return missing;
    }
}
