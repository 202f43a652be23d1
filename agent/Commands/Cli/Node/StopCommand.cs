using System.CommandLine;
using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using MySqlHa.ApiClient;
using MySqlHa.Configuration;
using MySqlHa.Model;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary>
/// <c>mysqlha stop</c>: stops the node on this machine, agent and mysqld. If it leads, another node takes over first. Stopping only the
/// agent would leave its mysqld running.
/// </summary>
internal static class StopCommand
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    public static Command Build()
    {
        var config = new Option<string?>("--config")
        {
            Description = "The node's configuration file. "
                + "Default: ./agent.yaml or /etc/mysqlha/agent.yaml",
            HelpName = "FILE",
        };
        var command = new Command(
            "stop",
            "Stops the node on this machine, agent and mysqld; "
            + "if it leads, another node takes over first")
        {
            config, Confirmation.Yes, ClientOptions.Json,
        };
        // Only this machine's node may answer, because the process ids in the answer are valid only on its own machine.
        return command.Client(
            (parse, _) => [.. KnownNodes.In(FileIn(parse, config)).Take(1)],
            (parse, client, cancellation) =>
                RunAsync(parse, FileIn(parse, config), client, cancellation));
    }

    private static string FileIn(ParseResult parse, Option<string?> config) => Path.GetFullPath(
        parse.GetValue(config) ?? NodeAddresses.File ?? throw new ClientException(
            ExitCodes.Usage,
            "there is neither ./agent.yaml nor /etc/mysqlha/agent.yaml: pass --config FILE"));

    private static async Task<int> RunAsync(
        ParseResult parse, string file, ClusterClient client, CancellationToken cancellation)
    {
        var data = KnownNodes.DataOf(file)
            ?? throw new ClientException(
                ExitCodes.Usage,
                $"--config: '{file}' cannot be read, or names no 'data': nothing was stopped");
        var (view, me) = await SelfAsync(client, cancellation);
        var agent = AgentOf(file, me);
        if (agent is null && MysqldOf(data) is null && !ProxiesOf(data).Any())
        {
            return CommandOutput.Done(parse, "the node is not running");
        }

        if (view is not null && me is not null && view.Leader == me.Id)
        {
            var mayStop = await HandsOverAsync(parse, client, view, me, cancellation);
            if (!mayStop)
            {
                return ExitCodes.Refused;
            }
        }

        try
        {
            await EndAllAsync(agent, data, cancellation);
        }
        catch (SandboxException)
        {
            throw new ClientException(
                ExitCodes.Error,
                "the node's processes belong to another user: run this as that user or as root");
        }

        return CommandOutput.Done(parse, $"{me?.Name ?? "the node"} is stopped: agent and mysqld");
    }

    private static async Task EndAllAsync(
        LiveProcess? agent, string data, CancellationToken cancellation)
    {
        if (agent is not null)
        {
            await EndAsync(agent, cancellation);
        }

        if (MysqldOf(data) is { } mysqld)
        {
            // A normal shutdown could acknowledge commits that no other node has.
            _ = Signal.Send(mysqld, Signal.Kill);
            await WaitForExitAsync(mysqld, "mysqld", cancellation);
        }

        foreach (var proxy in ProxiesOf(data))
        {
            _ = Signal.Send(proxy, Signal.Terminate);
            await WaitForExitAsync(proxy, "the session proxy", cancellation);
        }

        // The guard exits by itself, but later, and until then the volume with the data cannot be unmounted.
        foreach (var guard in WithArguments("guard", "--data", data, "--until-idle"))
        {
            _ = Signal.Send(guard, Signal.Kill);
        }
    }

    private static async Task<(ClusterView? View, MemberView? Self)> SelfAsync(
        ClusterClient client, CancellationToken cancellation)
    {
        try
        {
            var view = await client.ViewAsync(cancellation);
            return (view, view.Member(view.Self));
        }
        catch (ClientException)
        {
            return (null, null); // there is no agent, or it does not answer
        }
    }

    /// <summary>Lets another node take over. False: none does, and the user did not agree to stop writes.</summary>
    private static async Task<bool> HandsOverAsync(
        ParseResult parse,
        ClusterClient client,
        ClusterView view,
        MemberView me,
        CancellationToken cancellation)
    {
        var answer = await client.AskAsync(new StepDownRequest(view.Epoch), cancellation);
        if (answer.Outcome == OperatorOutcome.Done)
        {
            CommandOutput.Messages(parse).WriteLine(answer.Reason.Text);
            return true;
        }

        var warning = $"{me.Name} leads, and nobody takes over: {answer.Reason.Text}. "
            + "Nobody can write until it is started again or another leads.";
        return Confirmation.IsGiven(
            parse,
            $"whether {me.Name} may be stopped though nobody takes over",
            [warning],
            "its name",
            me.Name);
    }

    /// <summary>
    /// Finds the agent by the process id that it reports, if that is an agent on this machine; otherwise by its arguments.
    /// </summary>
    private static LiveProcess? AgentOf(string file, MemberView? me)
    {
        var reported = me is { AgentPid: > 0 } ? LiveProcess.Read(me.AgentPid) : null;
        return reported is not null && IsAgent(reported)
            ? reported
            : WithArguments("agent", "--config", file).FirstOrDefault();
    }

    /// <summary>With the file of another machine, the reported id may be that of another product's agent here.</summary>
    private static bool IsAgent(LiveProcess process)
    {
        var program = process.Arguments.TakeWhile(word => word != "agent");
        var isOurs = program.Any(word => Path.GetFileName(word).StartsWith("mysqlha", StringComparison.Ordinal));
        return isOurs && process.Arguments.Contains("agent");
    }

    private static LiveProcess? MysqldOf(string data) =>
        LiveProcess.All().FirstOrDefault(p => p.IsMysqldBelow(data));

    private static IEnumerable<LiveProcess> ProxiesOf(string data) =>
        LiveProcess.All().Where(p => p.IsProxyOf(data));

    private static IEnumerable<LiveProcess> WithArguments(params string[] words) =>
        LiveProcess.All().Where(p => words.All(p.Arguments.Contains));

    private static async Task EndAsync(LiveProcess agent, CancellationToken cancellation)
    {
        if (await UnitOfAsync(agent, cancellation) is not { } unit)
        {
            _ = Signal.Send(agent, Signal.Terminate);
        }
        else
        {
            _ = await SystemctlAsync(cancellation, "stop", unit)
                ?? throw new ClientException(
                    ExitCodes.Error,
                    "systemd runs the agent and did not stop it: "
                    + $"run 'systemctl stop {unit}' as root");
        }

        await WaitForExitAsync(agent, "the agent", cancellation);
    }

    /// <summary>
    /// The systemd service that would restart the agent; null: none. The cgroup is not enough, because login sessions belong to a service
    /// too.
    /// </summary>
    private static async Task<string?> UnitOfAsync(
        LiveProcess agent, CancellationToken cancellation)
    {
        if (!File.Exists($"/proc/{agent.Pid}/cgroup"))
        {
            return null;
        }

        var lines = await File.ReadAllLinesAsync($"/proc/{agent.Pid}/cgroup", cancellation);
        var groups = lines.Select(line => line[(line.LastIndexOf('/') + 1)..]);
        var unit = groups.FirstOrDefault(name => name.EndsWith(".service", StringComparison.Ordinal));
        if (unit is null)
        {
            return null;
        }

        var main = await SystemctlAsync(cancellation, "show", "--property=MainPID", "--value", unit);
        return main == agent.Pid.ToString(CultureInfo.InvariantCulture) ? unit : null;
    }

    /// <summary>Returns the output; null: systemctl failed, or does not exist.</summary>
    private static async Task<string?> SystemctlAsync(
        CancellationToken cancellation, params string[] words)
    {
        try
        {
            var systemctl = await Process.RunAndCaptureTextAsync("systemctl", words, cancellation);
            cancellation.ThrowIfCancellationRequested();
            return systemctl.ExitStatus.ExitCode == 0 ? systemctl.StandardOutput.Trim() : null;
        }
        catch (Win32Exception)
        {
            return null;
        }
    }

    private static async Task WaitForExitAsync(
        LiveProcess process, string what, CancellationToken cancellation)
    {
        var began = Stopwatch.GetTimestamp();
        while (process.Alive)
        {
            if (Stopwatch.GetElapsedTime(began) > Timeout)
            {
                throw new ClientException(
                    ExitCodes.Unknown,
                    $"{what} (process {process.Pid}) was asked to stop, "
                    + $"but is still running after {Timeout.TotalSeconds:0} s");
            }

            await Task.Delay(50, cancellation);
        }
    }
}
