using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Sandbox;

/// <summary>The processes to kill (SIGKILL), or to freeze (SIGSTOP).</summary>
/// <param name="Guard">
/// Only the guard. If agent and mysqld are both killed, the guard is killed too. It is not frozen with them, because it has to end a frozen
/// leader.
/// </param>
internal sealed record KillTargets(bool Agent, bool Mysqld, bool Freeze, bool Guard = false)
{
    public override string ToString() => (Freeze ? "frozen" : "killed")
        + (Agent && Mysqld ? "" : Agent ? " (agent only)" : Mysqld ? " (mysqld only)" : " (guard only)");
}

/// <summary>The faults that a user can cause, and how to undo each.</summary>
internal sealed class SandboxFaults(SandboxPlace place, SandboxCensus census, TextWriter output)
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(10);

    public async Task<int> KillAsync(SandboxNode node, KillTargets what)
    {
        var hit = new List<int>();
        // The agent is killed first, so that it neither notices the end of its mysqld nor starts another one. The repetitions find
        // processes that were just being started.
        for (var pass = 0; pass < 3; pass++)
        {
            var processes = NodeProcesses.Of(node);
            var guards = what.Guard ? pass == 0 : what is { Agent: true, Mysqld: true, Freeze: false };
            var targets = (what.Agent ? processes.Agents : [])
                .Concat(guards ? processes.Guards : [])
                .Concat(what is { Agent: true, Mysqld: true } ? processes.Proxies : [])
                .Concat(what.Mysqld && pass < (what.Agent ? 3 : 1) ? processes.Mysqlds : []);
            var signal = what.Freeze ? Signal.Stop : Signal.Kill;
            foreach (var process in targets.Where(p => !hit.Contains(p.Pid)))
            {
                var isHit = Signal.Send(process, signal);
                if (isHit)
                {
                    hit.Add(process.Pid);
                }
            }
        }

        if (hit.Count == 0)
        {
            throw new SandboxException(
                ExitCodes.Error, $"{node.Name} has no running process that could be {(what.Freeze ? "frozen" : "killed")}");
        }

        await output.WriteLineAsync($"{node.Name} ({node.Ip}) {what}: process {string.Join(", ", hit)}; "
            + (what is { Agent: false, Freeze: false } or { Guard: true }
                ? "its agent restarts it"
                : $"start {node.Number} brings it back"));
        return ExitCodes.Ok;
    }

    public async Task<int> StartAsync(SandboxNode node, CancellationToken cancellation)
    {
        IReadOnlyList<SandboxNode> started;
        var frozen = NodeProcesses.Of(node).All.Any(p => p.Stopped);
        using (await place.LockAsync(cancellation))
        {
            started = await AgentStart.StartMissingAsync([node], cancellation);
        }

        var what = started.Count > 0 ? "started" : frozen ? "thawed" : "is already running";
        output.WriteLine($"{node.Name} ({node.Ip}) {what}; {await FirstStatusAsync(node, cancellation)}");
        return ExitCodes.Ok;
    }

    public async Task RestartInTurnAsync(IEnumerable<SandboxNode> nodes, CancellationToken cancellation)
    {
        foreach (var node in nodes)
        {
            _ = await RestartAsync(node, cancellation);
            await UntilRejoinedAsync(node, cancellation);
        }
    }

    /// <summary>Restarts only the agent, as an upgrade does. mysqld keeps running.</summary>
    public async Task<int> RestartAsync(SandboxNode node, CancellationToken cancellation)
    {
        SandboxOwner.RequireOwn(node.Directory);
        var agents = NodeProcesses.Of(node).Agents;
        foreach (var agent in agents)
        {
            _ = Signal.Send(agent, Signal.Continue);
            _ = Signal.Send(agent, Signal.Terminate);
        }

        await WaitForExitAsync(agents, Deadline, cancellation);
        foreach (var agent in agents.Where(a => a.Alive))
        {
            output.WriteLine($"the agent of {node.Name} did not end within {Deadline.TotalSeconds:0} s of SIGTERM: killed");
            _ = Signal.Send(agent, Signal.Kill);
        }

        await WaitForExitAsync(agents, Deadline, cancellation);
        using (await place.LockAsync(cancellation))
        {
            _ = await AgentStart.StartMissingAsync([node], cancellation);
        }

        var what = agents.Count > 0 ? "restarted" : "was dead: started";
        output.WriteLine($"the agent of {node.Name} {what}; {await FirstStatusAsync(node, cancellation)}");
        return ExitCodes.Ok;
    }

    public async Task<int> PartitionAsync(SandboxNode node, bool fromClients, CancellationToken cancellation)
    {
        await new NetworkPartition(place).CutAsync(node, fromClients, cancellation);
        var whom = fromClients ? "everybody" : "the other nodes; clients still reach it";
        output.WriteLine($"{node.Name} ({node.Ip}) is cut off from {whom}; heal undoes it");
        return ExitCodes.Ok;
    }

    public async Task<int> HealAsync(CancellationToken cancellation)
    {
        await new NetworkPartition(place).HealAsync(cancellation);
        output.WriteLine("all partitions are removed");
        return ExitCodes.Ok;
    }

    /// <summary>
    /// Simulates a new machine that replaces this one: kills the node's processes, deletes all its data, and starts an agent with an empty
    /// directory.
    /// </summary>
    public async Task<int> ReplaceAsync(SandboxNode node, CancellationToken cancellation)
    {
        SandboxOwner.RequireOwn(node.Directory);
        using (await place.LockAsync(cancellation))
        {
            await KillAllAsync([node], cancellation);
            Directory.Delete(node.DataDirectory, recursive: true);
            _ = Directory.CreateDirectory(node.DataDirectory);
            _ = await AgentStart.StartMissingAsync([node], cancellation);
        }

        var words = await FirstStatusAsync(node, cancellation);
        output.WriteLine($"{node.Name} ({node.Ip}) is a new machine with an empty disk; {words}");
        return ExitCodes.Ok;
    }

    /// <summary>Ends a node that the cluster does not need any more, and removes its folder.</summary>
    public async Task EndAsync(SandboxNode node, CancellationToken cancellation)
    {
        using (await place.LockAsync(cancellation))
        {
            await KillAllAsync([node], cancellation);
            Directory.Delete(node.Directory, recursive: true);
        }
    }

    /// <summary>Stops all processes of the sandbox, ends its partitions, and removes its folder, unless its data should be kept.</summary>
    public async Task<int> DownAsync(bool keepData, CancellationToken cancellation)
    {
        using (await place.LockAsync(cancellation))
        {
            var agents = NodeProcesses.Of(place.Nodes).Values.SelectMany(p => p.Agents).ToList();
            foreach (var agent in agents)
            {
                _ = Signal.Send(agent, Signal.Continue);
                _ = Signal.Send(agent, Signal.Terminate);
            }

            await WaitForExitAsync(agents, TimeSpan.FromSeconds(3), cancellation);
            await KillAllAsync(place.Nodes, cancellation);
            await new NetworkPartition(place).HealIfAbleAsync(cancellation);
            if (!keepData && Directory.Exists(place.Directory))
            {
                foreach (var kept in SandboxRemoval.Delete(place))
                {
                    output.WriteLine($"{kept} stays, because another cluster may use these backups; delete it when none does");
                }
            }
        }

        var data = keepData ? $"; its data stays in {place.Directory}" : " and its data is removed";
        output.WriteLine($"the sandbox at {place.BaseIp} is down{data}");
        return ExitCodes.Ok;
    }

    /// <summary>Kills all processes of the nodes. Throws if one survives, so that its files are not deleted.</summary>
    private static async Task KillAllAsync(IReadOnlyCollection<SandboxNode> nodes, CancellationToken cancellation)
    {
        var until = DateTime.UtcNow + Deadline;
        while (true)
        {
            var left = NodeProcesses.Of(nodes).Values.SelectMany(p => p.All).ToList();
            if (left.Count == 0)
            {
                break;
            }

            if (DateTime.UtcNow > until)
            {
                throw new SandboxException(
                    ExitCodes.Error, $"process {string.Join(", ", left.Select(p => p.Pid))} is still running after SIGKILL");
            }

            left.ForEach(p => Signal.Send(p, Signal.Kill));
            await WaitForExitAsync(left, TimeSpan.FromSeconds(1), cancellation);
        }

        _ = await TakenPort.SettleAsync(nodes, until, cancellation);
    }

    /// <summary>Without this agent and the next one, the leader would lose its majority.</summary>
    private async Task UntilRejoinedAsync(SandboxNode node, CancellationToken cancellation)
    {
        var until = DateTime.UtcNow + TimeSpan.FromMinutes(2);
        while ((await census.AskAsync(node, cancellation)).View is not { Election: not ElectionStatus.NoQuorum })
        {
            if (DateTime.UtcNow > until)
            {
                throw new SandboxException(
                    ExitCodes.Error,
                    $"{node.Name} has not rejoined the others, so no further agent is restarted; see its log, then use restart-agent");
            }

            await Task.Delay(50, cancellation);
        }
    }

    private async Task<string> FirstStatusAsync(SandboxNode node, CancellationToken cancellation)
    {
        var until = DateTime.UtcNow + Deadline;
        while (DateTime.UtcNow < until)
        {
            var own = await census.AskAsync(node, cancellation);
            if (own.View is not null)
            {
                // This node knows little yet. If other nodes have a better view, that is used.
                var others = place.Nodes.Where(n => n != node && NodeProcesses.Of(n).Agents.Any(a => !a.Stopped));
                var view = SandboxCensus.Best([own, .. await census.AskAsync(others, cancellation)]);
                return StatusTable.Headline(view, StatusDocument.LeaderOf(view));
            }

            if (NodeProcesses.Of(node).AgentPid == 0)
            {
                throw AgentStart.Ended(node);
            }

            await Task.Delay(50, cancellation);
        }

        return "it does not answer yet";
    }

    private static async Task WaitForExitAsync(
        IReadOnlyCollection<LiveProcess> processes, TimeSpan deadline, CancellationToken cancellation)
    {
        var until = DateTime.UtcNow + deadline;
        while (processes.Any(p => p.Alive) && DateTime.UtcNow < until)
        {
            await Task.Delay(20, cancellation);
        }
    }
}
