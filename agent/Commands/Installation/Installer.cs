using System.Text;
using MySqlHa.Model;
using MySqlHa.Transport;

namespace MySqlHa.Installation;

/// <summary>
/// Makes machines the nodes of one cluster. It first checks all machines, and changes nothing if there is an obstacle. It keeps what is
/// already installed, so it can be run again at any time.
/// </summary>
/// <param name="progress">Called with one line for each step.</param>
public sealed class Installer(InstallRequest request, IReadOnlyList<IMachine> machines, Action<string> progress)
{
    private const string DefaultGroup = "default";

    private string? _leader;

    /// <summary>Installs on machines that ssh reaches. Throws <see cref="InstallException"/> if it cannot begin or continue.</summary>
    public static async Task<InstallReport> RunAsync(
        InstallRequest request, SshSettings ssh, Action<string> progress, CancellationToken cancellation)
    {
        // ssh on Windows cannot share a connection.
        var sockets = OperatingSystem.IsWindows() ? null : Directory.CreateTempSubdirectory("mysqlha-");
        var machines = request.Hosts.Select(host => new SshMachine(host, ssh, sockets?.FullName)).ToList();
        try
        {
            return await new Installer(request, machines, progress).RunAsync(cancellation);
        }
        finally
        {
            foreach (var machine in machines)
            {
                await machine.DisposeAsync();
            }

            sockets?.Delete(recursive: true);
        }
    }

    public async Task<InstallReport> RunAsync(CancellationToken cancellation)
    {
        var (found, problems) = await SurveyAsync(cancellation);
        var all = Candidate.Of(found, request.Packages);
        problems.AddRange(all.SelectMany(Obstacles.Of));
        if (found.Count == machines.Count)
        {
            problems.AddRange(Obstacles.Among(all, request.Group));
        }

        var group = all.Select(c => c.Survey.Node?.Group).FirstOrDefault(g => g is not null) ?? request.Group ?? DefaultGroup;
        InstallReport Ended(string outcome) => new(
            outcome,
            new ServiceGroup(group).ToString(),
            _leader,
            [.. all.Select(c => new InstalledHost(c.Machine.Host.Word, c.Name, c.Address, c.Needs))],
            problems);

        // Machines whose address is used twice, or is not their own, cannot be tested.
        var reachable = all.Where(c => c.Survey.Addresses.Any(a => a.Address.ToString() == c.Address)).DistinctBy(c => c.Address).ToList();
        if (reachable.Count > 1 && all.Any(c => c.Survey.Node is null))
        {
            problems.AddRange(await Reachability.ProblemsAsync([.. reachable.Select(c => (c.Machine, c.Address!))], cancellation));
        }

        if (problems.Count > 0)
        {
            return Ended(InstallReport.Refused);
        }

        foreach (var one in all)
        {
            progress($"{one.Machine.Host.Name} ({one.Address}, {one.Survey.System}): {one.Summary}");
        }

        if (request.DryRun)
        {
            return Ended(InstallReport.Possible);
        }

        problems.AddRange(await ChangeAsync(all, group, cancellation));
        return Ended(problems.Count > 0 ? InstallReport.Failed : all.All(c => c.IsDone) ? InstallReport.Unchanged : InstallReport.Done);
    }

    /// <summary>Says how to connect to the cluster, which is writable.</summary>
    public static IEnumerable<string> HowToConnect(InstallReport report, InstallRequest request, SshSettings ssh)
    {
        const string Account = "/var/lib/mysqlha/client.cnf";
        var first = report.Hosts[0];
        var root = request.Hosts[0].Word.StartsWith("root@", StringComparison.Ordinal) || ssh.User == "root" ? "" : "sudo ";
        yield return $"{report.Cluster} is writable{(report.Leader is { } leader ? $", and {leader} leads it" : "")}. A MySQL client:";
        var client = $"{root}mysql --defaults-file={Account} -h {first.Address} -P {NodePort.ForWriters}";
        yield return $"  {ssh.Shown(request.Hosts[0], client)}";
        yield return $"Applications use port {NodePort.ForSessions} of any machine, as 'app' with the password in {Account}.";
        yield return "'sudo mysqlha dsn' on a machine prints connection strings for them.";
        yield return "'sudo mysqlha token read' on a machine prints a token for the web page.";
    }

    /// <summary>Surveys the machines. Returns those that answer, and why the others do not.</summary>
    private async Task<(List<(IMachine Machine, Survey Survey)> Found, List<string> Problems)> SurveyAsync(CancellationToken cancellation)
    {
        var script = RemoteScript.Survey(request.Packages);
        var refusals = await Task.WhenAll(machines.Select(machine => machine.ConnectAsync(mayAsk: false, cancellation)));
        for (var i = 0; i < machines.Count && request.MayAsk; i++)
        {
            // The machines ask one after the other, because a terminal can only show one question at a time.
            if (refusals[i] is { } refused && CanBeAnswered(refused))
            {
                refusals[i] = await machines[i].ConnectAsync(mayAsk: true, cancellation);
            }
        }

        var looks = await Task.WhenAll(machines.Select(async (machine, i) =>
        {
            if (refusals[i] is { } why)
            {
                return (Machine: machine, Survey: (Survey?)null, Why: why);
            }

            var answer = await machine.RunAsync(script, [], said: null, cancellation);
            return (Machine: machine, Survey: answer.Good ? new Survey(answer.Lines) : null, Why: answer.Reason);
        }));
        return (
            [.. looks.Where(l => l.Survey is not null).Select(l => (l.Machine, l.Survey!))],
            [.. looks.Where(l => l.Survey is null).Select(l => $"{l.Machine.Host.Name}: {PlainText.OneLine(l.Why)}")]);
    }

    /// <summary>Whether ssh would have asked for a password, for a passphrase, or to confirm the machine's host key.</summary>
    private static bool CanBeAnswered(string refusal) =>
        refusal.Contains("Permission denied", StringComparison.Ordinal) || refusal == SshMachine.UnknownHost;

    private async Task<IReadOnlyList<string>> ChangeAsync(IReadOnlyList<Candidate> all, string group, CancellationToken cancellation)
    {
        // Running nodes are upgraded one after the other, the leader last. Each has to work again before the next one begins.
        var running = all.Where(c => c.Survey.IsActive && c.Package is not null).OrderBy(c => c.Survey.Leads).ToList();
        var problems = await EachAsync(
            all.Except(running).Where(c => c.Package is not null || c.Survey.LacksMysql), c => PackagesAsync(c, all, cancellation));
        foreach (var one in running.TakeWhile(_ => problems.Count == 0))
        {
            problems = await EachAsync([one], c => PackagesAsync(c, all, cancellation));
            problems = problems.Count > 0 ? problems : await EachAsync([one], c => StartAsync(c, cancellation));
        }

        if (problems.Count == 0 && all.Any(c => c.LacksNode))
        {
            var key = await RingKeyAsync(all, cancellation);
            problems = await EachAsync(all.Where(c => c.LacksNode), c => NodeAsync(c, all, group, key, cancellation));
        }

        return problems.Count > 0 ? problems : await EachAsync(all, c => StartAsync(c, cancellation));
    }

    /// <summary>Runs a step on all these machines at the same time, and returns the problems.</summary>
    private async Task<IReadOnlyList<string>> EachAsync(IEnumerable<Candidate> some, Func<Candidate, Task<ShellAnswer>> step)
    {
        var answers = await Task.WhenAll(some.Select(async c => (Candidate: c, Answer: await step(c))));
        return
        [
            .. answers.Where(a => !a.Answer.Good)
                .Select(a => $"{a.Candidate.Machine.Host.Name}: {PlainText.OneLine(a.Answer.Reason)}"),
        ];
    }

    private Task<ShellAnswer> PackagesAsync(Candidate one, IEnumerable<Candidate> all, CancellationToken cancellation)
    {
        var seeds = all.Where(c => c != one && c.Survey.IsActive).Select(c => c.Address!);
        var script = RemoteScript.Packages(one.Package, one.Survey.LacksMysql, seeds);
        return RunAsync(one, script, one.Package?.Content ?? [], cancellation);
    }

    private Task<ShellAnswer> NodeAsync(
        Candidate one, IReadOnlyList<Candidate> all, string group, string key, CancellationToken cancellation)
    {
        // An existing or incomplete cluster keeps its number of voters.
        var voters = all.Select(c => c.Survey.Node?.Voters).FirstOrDefault(v => v is not null) ?? NodeYaml.VotersOf(all.Count);
        var yaml = NodeYaml.Of(group, one.Name, one.Address!, all.Select(c => c.Address!), voters);
        return RunAsync(one, RemoteScript.Node(yaml), Encoding.ASCII.GetBytes(key), cancellation);
    }

    private async Task<ShellAnswer> StartAsync(Candidate one, CancellationToken cancellation)
    {
        const string Role = "role ";
        var answer = await one.Machine.RunAsync(
            RemoteScript.Start(request.Timeout),
            [],
            line =>
            {
                if (!line.StartsWith(Role, StringComparison.Ordinal))
                {
                    progress($"{one.Machine.Host.Name}: {line}");
                }
            },
            cancellation);
        if (answer.Lines.Contains($"{Role}leader"))
        {
            _leader = one.Name;
        }

        return answer;
    }

    private Task<ShellAnswer> RunAsync(Candidate one, string script, byte[] input, CancellationToken cancellation) =>
        one.Machine.RunAsync(script, input, line => progress($"{one.Machine.Host.Name}: {line}"), cancellation);

    /// <summary>Returns the ring key of the existing nodes, otherwise a new one.</summary>
    private static async Task<string> RingKeyAsync(IEnumerable<Candidate> all, CancellationToken cancellation)
    {
        if (all.FirstOrDefault(c => c.Survey.Key is not null) is not { } owner)
        {
            return RingKey.Create("mysql").ToFileText();
        }

        var answer = await owner.Machine.RunAsync(RemoteScript.RingKey, [], said: null, cancellation);
        return answer.Good
            ? string.Join('\n', answer.Lines) + "\n"
            : throw new InstallException($"{owner.Machine.Host.Name}: its ring key cannot be read: {answer.Reason}");
    }
}
