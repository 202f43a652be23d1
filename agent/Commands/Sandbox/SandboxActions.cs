using System.Diagnostics;
using System.Text.Json;
using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Sandbox;

/// <summary>The commands that show a sandbox or send requests to it: status, client, logs, and operators' requests.</summary>
internal sealed class SandboxActions(SandboxPlace place, SandboxCensus census, TextWriter output)
{
    // Variables for the user's history and prompt, which the client may read.
    private static readonly string[] OfTheClient = ["MYSQL_HISTFILE", "MYSQL_HISTIGNORE", "MYSQL_PS1"];

    private static readonly TimeSpan FailoverTimeout = TimeSpan.FromSeconds(5);

    /// <param name="check">The exit code follows the verdict.</param>
    public async Task<int> StatusAsync(bool json, bool check, CancellationToken cancellation)
    {
        var (view, processes) = await SettledViewAsync(cancellation);
        output.Write(
            json
                ? StatusDocument.Of(place.Nodes, processes, view, ClientAccount.Of(place.Nodes)).ToJson() + "\n"
                : StatusTable.Of(place.Nodes, processes, view));
        if (check && !json && view?.Verdict is { } verdict)
        {
            output.WriteLine($"verdict: {JsonNamingPolicy.CamelCase.ConvertName(verdict.Level.ToString())}: {verdict.Summary}");
        }

        if (check)
        {
            return StatusCheck.ExitCodeOf(view);
        }

        return view is { LeaderServes: true } && StatusDocument.LeaderOf(view) is not null ? ExitCodes.Ok : ExitCodes.NoLeader;
    }

    /// <summary>
    /// Returns the leader, a follower (a healthy one if there is any), or the node with this number, name or address. Throws if there is no
    /// such node.
    /// </summary>
    public async Task<SandboxNode> FindAsync(string target, CancellationToken cancellation)
    {
        if (target is not ("leader" or "follower"))
        {
            return place.Node(target);
        }

        var (view, _) = await SettledViewAsync(cancellation);
        var member = target == "leader"
            ? StatusDocument.LeaderOf(view)
            : view?.Members.Where(m => m.Role == MemberRole.Follower)
                .OrderByDescending(m => m.Health == MemberHealth.Ok).ThenBy(m => m.Number).FirstOrDefault();
        return place.Nodes.FirstOrDefault(n => n.Ip == member?.Address.Host)
            ?? throw new SandboxException(ExitCodes.NoLeader, $"there is no {target}: {StatusTable.Headline(view, null)}");
    }

    /// <summary>Runs the mysql client with the application's account, and returns its exit code.</summary>
    public async Task<int> MysqlAsync(SandboxNode node, IEnumerable<string> arguments, CancellationToken cancellation)
    {
        // Ctrl-C is meant for the client, which is in the same foreground process group. It cancels a statement there, and does not end
        // this command.
        var client = await Process.RunAsync(ClientStart(place, node, arguments), CancellationToken.None);
        cancellation.ThrowIfCancellationRequested();
        return client.ExitCode;
    }

    /// <summary>Prepares a mysql client that logs in to a node with the application's account.</summary>
    public static ProcessStartInfo ClientStart(SandboxPlace sandbox, SandboxNode node, IEnumerable<string> arguments)
    {
        var account = File.Exists(node.ClientFile)
            ? node.ClientFile
            : throw new SandboxException(
                ExitCodes.Error, $"{node.Name} has no application account yet ({node.ClientFile}): check './sandbox status'");
        var start = new ProcessStartInfo(Mysqld.Client(sandbox.Settings!));
        // MySQL's clients read these variables, and before all else a stored login path. Both could lead to another server.
        var variables = start.Environment.Keys.Where(k => k.StartsWith("MYSQL_", StringComparison.Ordinal)).Except(OfTheClient);
        foreach (var variable in variables.ToList())
        {
            _ = start.Environment.Remove(variable);
        }

        start.Environment["MYSQL_TEST_LOGIN_FILE"] = Path.Combine(node.Directory, "no-login-path");
        var port = node.Address.MysqlPort.ToString(System.Globalization.CultureInfo.InvariantCulture);
        foreach (var argument in new[] { $"--defaults-file={account}", "-h", node.Ip, "-P", port }.Concat(arguments))
        {
            start.ArgumentList.Add(argument);
        }

        return start;
    }

    /// <summary>
    /// Prints the agent's log or mysqld's error log. With <paramref name="follow"/> it continues until it is interrupted.
    /// </summary>
    public async Task<int> LogsAsync(SandboxNode node, bool mysqld, bool follow, CancellationToken cancellation)
    {
        var path = mysqld ? ErrorLog(node) : node.LogFile;
        if (path is null || !File.Exists(path))
        {
            throw new SandboxException(ExitCodes.Error, $"{node.Name} has no log of its {(mysqld ? "mysqld" : "agent")} yet");
        }

        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        using var reader = new StreamReader(file);
        do
        {
            output.Write(await reader.ReadToEndAsync(cancellation));
            await output.FlushAsync(cancellation);
            if (follow)
            {
                await Task.Delay(200, cancellation);
            }
        }
        while (follow);
        return ExitCodes.Ok;
    }

    public Task<int> VotersAsync(int count, CancellationToken cancellation) =>
        RequestAsync(_ => new VotersRequest(0, count), cancellation);

    // The codes of temporary refusals, while the cluster's members, leader or controller change.
    private static readonly ReasonCode[] Transient =
        [RequestCodes.ChangeUnderWay, RequestCodes.NotEstablished, RequestCodes.NotController, RequestCodes.NoController];

    private static readonly TimeSpan TransientTimeout = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Removes a node from the cluster if it is a member, and waits until this is done. It also waits for other changes that are under way.
    /// </summary>
    public async Task RemoveAsync(SandboxNode node, CancellationToken cancellation)
    {
        var view = await ViewAsync(NodeProcesses.Of(place.Nodes), cancellation);
        foreach (var member in (view?.Members ?? []).Where(m => m.Address.Host == node.Ip && m.IsMember()))
        {
            _ = await RequestAsync(_ => new RemoveRequest(0, member.Id), cancellation, not: node, timeout: TransientTimeout);
        }
    }

    private async Task<int> RequestAsync(
        Func<ClusterView, OperatorRequest> request, CancellationToken cancellation, SandboxNode? not = null, TimeSpan timeout = default)
    {
        var began = Stopwatch.GetTimestamp();
        var answer = await AskAsync(request, not, cancellation);
        while (answer is { Outcome: OperatorOutcome.Refused } && answer.Reason.Is(Transient)
            && Stopwatch.GetElapsedTime(began) < timeout)
        {
            await Task.Delay(200, cancellation);
            answer = await AskAsync(request, not, cancellation);
        }

        if (answer.Outcome == OperatorOutcome.Done)
        {
            await output.WriteLineAsync(answer.Reason.Text);
            return ExitCodes.Ok;
        }

        throw new SandboxException(
            answer.Outcome == OperatorOutcome.Refused ? ExitCodes.Refused : ExitCodes.Unknown,
            $"{answer.Reason.Text} [{answer.Reason.Code}]");
    }

    private async Task<OperatorAnswer> AskAsync(
        Func<ClusterView, OperatorRequest> request, SandboxNode? not, CancellationToken cancellation)
    {
        var answers = await census.AskAsync(Awake(NodeProcesses.Of([.. place.Nodes.Where(n => n != not)])), cancellation);
        var view = SandboxCensus.Best(answers) ?? throw new SandboxException(ExitCodes.NoLeader, "no node answers");
        var via = answers.First(a => a.View == view).Node;
        return await census.PostAsync(via, request(view), cancellation);
    }

    private Task<(ClusterView? View, IReadOnlyDictionary<SandboxNode, NodeProcesses> Processes)> SettledViewAsync(
        CancellationToken cancellation) => SettledView.ReadAsync(
        async () =>
        {
            var processes = NodeProcesses.Of(place.Nodes);
            return (await ViewAsync(processes, cancellation), processes);
        },
        FailoverTimeout,
        cancellation);

    private async Task<ClusterView?> ViewAsync(IReadOnlyDictionary<SandboxNode, NodeProcesses> processes, CancellationToken cancellation) =>
        SandboxCensus.Best(await census.AskAsync(Awake(processes), cancellation));

    // A frozen agent does not answer, so a request would only wait for the timeout.
    private static IEnumerable<SandboxNode> Awake(IReadOnlyDictionary<SandboxNode, NodeProcesses> processes) =>
        processes.Where(p => p.Value.Agents.Any(a => !a.Stopped)).Select(p => p.Key);

    private static string? ErrorLog(SandboxNode node) =>
        Directory.EnumerateFiles(
                node.DataDirectory,
                "*mysqld*.log",
                new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 2, IgnoreInaccessible = true })
            .OrderByDescending(File.GetLastWriteTimeUtc).FirstOrDefault();
}
