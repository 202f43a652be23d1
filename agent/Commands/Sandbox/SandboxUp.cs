using System.Diagnostics;
using System.Globalization;
using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Sandbox;

/// <summary>The options of 'up'. Null: as the sandbox was created; for a new one 3 nodes with timing lan.</summary>
internal sealed record UpOptions(int? Nodes, string? Timing, string? Mysqld, string? Group = null, string? RingOf = null)
{
    /// <summary>The absolute path of the folder for backups.</summary>
    public string? Backup { get; init; }

    public bool? OneFlush { get; init; }

    /// <summary>See <see cref="SandboxSettings.Audit"/>. Null: as before, unless <see cref="EndsAudit"/> is set.</summary>
    public string? Audit { get; init; }

    public bool EndsAudit { get; init; }

    /// <summary>The backups with which a new cluster begins; null: it begins empty.</summary>
    public RestoreFrom? Restore { get; init; }

    /// <summary>The primary of a new cluster; null: it is not created as a standby.</summary>
    public StandbySource? Standby { get; init; }

    /// <summary>False: the command returns when the agents are started.</summary>
    public bool Waits { get; init; } = true;
}

/// <summary>
/// Creates a sandbox or starts an existing one, and waits for a writable leader and healthy followers. Running nodes are not changed; dead
/// ones are started, and frozen ones are resumed. If the number of nodes changes, the cluster grows or shrinks while it is in use.
/// </summary>
internal sealed class SandboxUp(SandboxPlace place, SandboxCensus census, TextWriter output)
{
    /// <summary>The maximum time without progress.</summary>
    private static readonly TimeSpan DeadlineToStart = TimeSpan.FromSeconds(60);

    /// <summary>The additional time for each node that joins, which needs a data directory, a clone, a vote and an epoch.</summary>
    private static readonly TimeSpan DeadlineToJoin = TimeSpan.FromSeconds(30);

    /// <summary>The additional time for a standby, which sees no progress while its primary makes the first base copy.</summary>
    private static readonly TimeSpan DeadlineToCopy = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private static readonly int[] OtherMysqlPorts = [13306, 23306, 33306, 43306, 53306];

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly Dictionary<SandboxNode, string> _lastStatus = [];
    private readonly TimedJob _job = new(DeadlineToStart, TimeProvider.System);
    private TimeSpan _deadline = DeadlineToStart;
    private bool _askedForVoters;

    public async Task<int> RunAsync(UpOptions options, CancellationToken cancellation)
    {
        PrimaryBackups? primary = null;
        if (options.Standby is { } source)
        {
            primary = await source.CheckAsync(place, Mysqld.Choose(options.Mysqld, place.Settings), cancellation);
            options = options with { Backup = null };
        }

        if (place.Settings is { Nodes: > 1 } && options.Nodes == 1)
        {
            throw new SandboxException(
                ExitCodes.Refused,
                "--nodes 1: a cluster cannot shrink to one node; run 'down' first, or use another --base-ip");
        }

        var resizes = place.Settings is { } settings && options.Nodes is { } nodes && nodes != settings.Nodes;
        if (resizes && !options.Waits)
        {
            throw new SandboxException(ExitCodes.Usage, "this command has to guide a change of --nodes to its end: leave --no-wait out");
        }

        var wasAlone = place.Settings is { Nodes: 1 } && options.Nodes > 1 && NodeProcesses.Of(place.Nodes[0]).Agents.Count > 0;
        if (place.Settings is { } made && options.Nodes < made.Nodes)
        {
            await ShrinkAsync(options.Nodes.Value, cancellation);
        }

        if (place.Settings is null)
        {
            // End the partitions of an earlier sandbox at these addresses, in case it was not ended with 'down'.
            await new NetworkPartition(place).HealIfAbleAsync(cancellation);
        }

        SandboxOwner.RequireOwn(place.Directory);
        var changesBackups = options.Backup is not null && options.Backup != place.Settings?.Backup;
        var changesAccess = primary is not null && primary.Access != place.Settings?.Access;
        var changesFlushes = options.OneFlush is not null && options.OneFlush != place.Settings?.OneFlush;
        var audit = place.Settings?.Audit;
        IReadOnlyList<SandboxNode> started;
        _deadline += DeadlineToJoin * Math.Max(0, (options.Nodes ?? 0) - (place.Settings?.Nodes ?? 7));
        using (await place.LockAsync(cancellation))
        {
            var isNew = place.Settings is null;
            place.Prepare(await WithFreePortAsync(Wanted(options, primary)));
            if (options.Restore is { } restore)
            {
                await RestoreAsync(restore, isNew, cancellation);
            }

            started = await AgentStart.StartMissingAsync(place.Nodes, cancellation);
        }

        // An agent reads its configuration only when it starts.
        var isReconfigured = wasAlone || changesBackups || changesAccess || changesFlushes || audit != place.Settings?.Audit;
        var outdated = isReconfigured ? place.Nodes.ExceptBy(started.Select(n => n.Number), n => n.Number) : [];
        await new SandboxFaults(place, census, output).RestartInTurnAsync(outdated, cancellation);

        output.WriteLine(
            started.Count == 0
                ? $"all {place.Nodes.Count} nodes are already running"
                : $"starting {string.Join(", ", started.Select(n => $"{n.Name} ({n.Ip})"))}, timing {place.Settings!.Timing}");
        if (options.Waits)
        {
            var view = await WaitAsync(cancellation);
            await new UpSummary(place, output).PrintAsync(view, LeaderNode(StatusDocument.LeaderOf(view)!));
        }

        return ExitCodes.Ok;
    }

    /// <summary>Waits until one node is a healthy leader or follower, unless too many others are down for that.</summary>
    public async Task WaitForAsync(SandboxNode node, CancellationToken cancellation)
    {
        while (true)
        {
            var answers = await census.AskAsync(place.Nodes, cancellation);
            var own = answers.Single(answer => answer.Node == node);
            await PrintStatusAsync(own);

            // The node's own id is used, because a replaced member at its address may still look healthy.
            var view = SandboxCensus.Best(answers);
            var member = own.View is null ? null : view?.Member(own.View.Self);

            // Another node may still have a report from before the restart.
            var serves = Serves(member) && Serves(own.View!.Member(own.View.Self));
            if (serves && view is { LeaderServes: true } && member!.Epoch == view.Epoch)
            {
                return;
            }

            // A cluster is founded by all its nodes, and goes on with a majority.
            var needed = view is { Epoch: 0 } ? place.Nodes.Count : (place.Nodes.Count / 2) + 1;
            var awake = NodeProcesses.Of(place.Nodes).Count(other => other.Value.Agents.Any(agent => !agent.Stopped));
            if (own.View is not null && awake < needed)
            {
                output.WriteLine($"{node.Name} runs, but a leader needs {needed} running nodes; start more of them");
                return;
            }

            await PauseAsync([node], view, cancellation);
        }

        static bool Serves(MemberView? member) =>
            member is { Role: not MemberRole.None, Health: MemberHealth.Ok or MemberHealth.Warning, Readable: true };
    }

    /// <summary>
    /// Restores the backups into the first node's empty data directory. An existing sandbox keeps its data, and a message says so.
    /// </summary>
    private async Task RestoreAsync(RestoreFrom restore, bool isNew, CancellationToken cancellation)
    {
        if (!isNew)
        {
            output.WriteLine(
                "this sandbox already has data, so nothing is restored: --restore-from applies only to a new one; run 'down' first");
            return;
        }

        try
        {
            await restore.RunAsync(place, output, cancellation);
        }
        catch
        {
            _ = SandboxRemoval.Delete(place); // the next 'up' creates the sandbox again
            throw;
        }
    }

    internal SandboxSettings Wanted(UpOptions options, PrimaryBackups? primary = null)
    {
        var made = place.Settings;
        var wanted = new SandboxSettings(
            options.Nodes ?? made?.Nodes ?? 3,
            options.Timing ?? made?.Timing ?? "lan",
            Mysqld.Choose(options.Mysqld, made),
            options.Group ?? made?.Group ?? "production",
            options.RingOf ?? made?.RingOf,
            made?.MysqlPort ?? SandboxNode.UsualMysqlPort,
            primary?.Address.ToString() ?? options.Backup ?? made?.Backup,
            made is null ? options.Restore is not null : made.Restored)
        {
            Memory = made?.Memory ?? SpareMemory.OfNode(options.Nodes ?? 3),
            OneFlush = options.OneFlush ?? made?.OneFlush ?? false,
            Audit = options.EndsAudit ? null : options.Audit ?? made?.Audit,
            StandbyOf = primary?.Cluster ?? made?.StandbyOf,
            Access = primary?.Access ?? made?.Access,
        };
        if (made is not null && (wanted.Group, wanted.RingOf) != (made.Group, made.RingOf))
        {
            throw new SandboxException(
                ExitCodes.Refused,
                $"this sandbox is in group {made.Group}, in the ring of {made.RingOf ?? place.BaseIp}, which cannot be changed: "
                + "run 'down', then 'up'");
        }

        if (wanted is { Audit: not null, Backup: null })
        {
            throw new SandboxException(ExitCodes.Usage, "--audit: its records are kept with the backups; add --backup FOLDER");
        }

        if (wanted is { Nodes: 1, RingOf: { } ring })
        {
            throw new SandboxException(
                ExitCodes.Usage, $"--ring-of {ring} with --nodes 1: a single node cannot join a ring: use 3, 5 or 7 nodes");
        }

        return made is null || wanted.Timing == made.Timing || NodeProcesses.Of(place.Nodes).Values.All(p => p.AgentPid == 0)
            ? wanted
            : throw new SandboxException(
                ExitCodes.Refused,
                $"nodes run with timing {made.Timing}, and all must have the same: "
                + $"run 'down --keep-data', then 'up --timing {wanted.Timing}'");
    }

    /// <summary>
    /// Chooses another port for MySQL if a server already uses the usual one on all addresses of this machine, as a published container
    /// does. These addresses include those of the sandbox.
    /// </summary>
    private async Task<SandboxSettings> WithFreePortAsync(SandboxSettings wanted)
    {
        if (TakenPort.Everywhere(wanted.MysqlPort) is not { } holder || NodeProcesses.Of(place.Nodes).Values.Any(p => p.All.Any()))
        {
            return wanted;
        }

        var free = OtherMysqlPorts.FirstOrDefault(port => TakenPort.Everywhere(port) is null, wanted.MysqlPort);
        await output.WriteLineAsync($"port {wanted.MysqlPort} is taken on all addresses{holder}: the mysqlds of this sandbox get {free}");
        return wanted with { MysqlPort = free };
    }

    private async Task<ClusterView> WaitAsync(CancellationToken cancellation)
    {
        var standby = new StandbyWait(place, output);
        while (true)
        {
            var answers = await census.AskAsync(place.Nodes, cancellation);
            foreach (var answer in answers)
            {
                await PrintStatusAsync(answer);
            }

            var view = SandboxCensus.Best(answers);
            await AskForVotersAsync(view, cancellation);
            await standby.PrintAsync(view?.Standby, _clock.Elapsed);
            if (view is not null && Missing(view).Length == 0 && answers.All(a => a.View is { Election: ElectionStatus.Finished }))
            {
                var isSettled = await standby.SettleLoginAsync(view.Standby, cancellation);
                if (isSettled)
                {
                    return view;
                }
            }

            await PauseAsync(place.Nodes, view, cancellation);
        }
    }

    /// <summary>Throws if an agent of these nodes has ended, or if nothing advances.</summary>
    private Task PauseAsync(IReadOnlyList<SandboxNode> nodes, ClusterView? view, CancellationToken cancellation)
    {
        var processes = NodeProcesses.Of(nodes);
        if (nodes.FirstOrDefault(n => processes[n].AgentPid == 0) is { } dead)
        {
            throw AgentStart.Ended(dead);
        }

        var forCopy = view?.Standby?.AwaitsData() == true ? DeadlineToCopy : TimeSpan.Zero;
        _job.Patience = (_deadline + forCopy) * MachineLoad.Slowness();

        // A higher number alone is no progress, or a cluster that goes from one epoch to the next would be awaited for ever.
        var states = _lastStatus.Select(status => new JobProgress($"{status.Key.Name} {WithoutNumbers(status.Value)}"));
        var jobs = view is null ? [] : MemberJobs.WithOthers(view, view.Self);
        var hasStalled = _job.HasStalledAfter([.. states, .. jobs]);
        return hasStalled ? throw TooLate(view) : Task.Delay(Pause, cancellation);
    }

    private static string WithoutNumbers(string text) => string.Concat(text.Where(letter => !char.IsAsciiDigit(letter)));

    private SandboxException TooLate(ClusterView? view)
    {
        var leader = StatusDocument.LeaderOf(view);
        var words = string.Join("\n  ", _lastStatus.OrderBy(s => s.Key.Number).Select(s => $"{s.Key.Name}: {s.Value}"));
        return new SandboxException(
            leader is null || view is not { LeaderServes: true } ? ExitCodes.NoLeader : ExitCodes.Error,
            $"not ready after {_clock.Elapsed.TotalSeconds:0} s ({(view is null ? "no node answers" : Missing(view))}); "
            + $"the nodes keep running. Their last status:\n  {words}");
    }

    /// <summary>Returns what is still missing, as a sentence; empty: nothing.</summary>
    private string Missing(ClusterView view)
    {
        var leader = StatusDocument.LeaderOf(view);
        if (leader is null || !view.LeaderServes)
        {
            return leader is null ? "there is no leader" : $"{leader.Name} leads and is not writable yet";
        }

        if (StandbyWait.Missing(view.Standby) is { } copy)
        {
            return copy;
        }

        // A standby gets time zones and accounts from its primary. Its followers of an earlier epoch may still lack the copy.
        var isStandby = view.Standby is { ReadOnly: true };
        var fit = view.Members.Where(m => m is { Role: not MemberRole.None, Health: MemberHealth.Ok })
            .Where(m => !isStandby || (m.Readable && m.Epoch == view.Epoch))
            .Select(m => m.Address.Host).ToHashSet();
        var unfit = place.Nodes.Where(n => !fit.Contains(n.Ip)).ToList();
        var voters = place.Settings!.Voters;
        return unfit.Count > 0 ? $"{string.Join(", ", unfit.Select(n => n.Name))} {(unfit.Count == 1 ? "is" : "are")} not healthy yet"
            : view.VotersExpected != voters || view.Ackers.Length != voters - 1 ? $"{view.VotersExpected} of {voters} vote"
            : isStandby ? ""
            : view.Members.Any(m => ServerNotes.AwaitsTimeZones(view, m)) ? "the named time zones are not loaded yet"
            : File.Exists(LeaderNode(leader).ClientFile) ? ""
            : "the application account does not exist yet";
    }

    /// <summary>Asks the cluster to let all nodes vote, if an earlier 'up' requested another number of voters.</summary>
    private async Task AskForVotersAsync(ClusterView? view, CancellationToken cancellation)
    {
        var voters = place.Settings!.Voters;
        if (_askedForVoters || view is not { LeaderServes: true, VotersTarget: > 0 } || view.VotersTarget == voters)
        {
            return;
        }

        _askedForVoters = true;
        _ = await new SandboxActions(place, census, output).VotersAsync(voters, cancellation);
    }

    /// <summary>
    /// Removes the last nodes one after another, while the cluster is in use: each leaves the cluster, then its processes end and its
    /// folder is deleted. The number of voters is lowered afterwards. Otherwise the cluster itself would choose which nodes no longer vote.
    /// </summary>
    private async Task ShrinkAsync(int nodes, CancellationToken cancellation)
    {
        foreach (var node in place.Nodes.Skip(nodes).Reverse())
        {
            output.WriteLine($"{node.Name} ({node.Ip}) leaves");
            await new SandboxActions(place, census, output).RemoveAsync(node, cancellation);
            await new SandboxFaults(place, census, output).EndAsync(node, cancellation);
            place.Prepare(place.Settings! with { Nodes = node.Number - 1 });
        }
    }

    private async Task PrintStatusAsync(NodeAnswer answer)
    {
        var words = answer.View is { } view ? Sentence(view) : answer.Silence;
        if (_lastStatus.TryGetValue(answer.Node, out var before) && before == words)
        {
            return;
        }

        _lastStatus[answer.Node] = words;
        var seconds = _clock.Elapsed.TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture);
        await output.WriteLineAsync($"  {seconds,4} s  {answer.Node.Name}  {words}");
    }

    private static string Sentence(ClusterView view)
    {
        var self = view.Member(view.Self);
        var own = self is { Activity.Length: > 0 } ? $"; {self.Activity}" : self is { Role: MemberRole.Follower } ? "; follows" : "";
        return StatusDocument.LeaderOf(view) is { } leader
            ? $"{leader.Name} leads ({leader.Id}, {leader.Address}), epoch {view.Epoch}{own}"
            : (view.Reasons.Length > 0 ? view.Reasons[0].Text : "waiting for a leader") + own;
    }

    private SandboxNode LeaderNode(MemberView leader) => place.Nodes.First(n => n.Ip == leader.Address.Host);
}
