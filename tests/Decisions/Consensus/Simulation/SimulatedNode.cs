using MySqlHa.Consensus;
using MySqlHa.Model;

namespace MySqlHa.Tests.Decisions.Consensus.Simulation;

/// <summary>
/// One node as the product runs it: inputs queue while an output is being synced; then messages are sent, entries are applied,
/// reads are answered. Its clock has its own offset and rate.
/// </summary>
internal sealed class SimulatedNode(
    NodeId id, RaftOptions options, SimulatedDisk disk, Referee referee, RaftRules rules, double rate, long offset)
{
    private readonly Queue<Action<RaftCore, Instant>> _inbox = [];
    private RaftOutput? _syncing;
    private ulong _state;

    public NodeId Id { get; } = id;

    public RaftCore? Core { get; private set; }

    public long Applied { get; private set; }

    /// <summary>The node processes nothing until this time, because it is syncing or frozen.</summary>
    public long BusyUntil { get; private set; }

    /// <summary>Incremented on each start, to recognise timers from before a restart.</summary>
    public int Life { get; private set; }

    /// <summary>The last run made something durable.</summary>
    public bool JustSynced { get; private set; }

    public int Restores { get; private set; }

    public HashSet<long> Answered { get; } = [];

    public Instant LocalTime(long world) => new(offset + (long)(world * rate));

    public long WorldTime(Instant local) => local == Instant.Never ? long.MaxValue : (long)Math.Ceiling((local.Micros - offset) / rate);

    public void Start(long now, Random random)
    {
        Life++;
        BusyUntil = now;
        var kept = disk.Load();
        Applied = 0;
        _state = 0;
        Core = new RaftCore(Id, options, kept, new Random(random.Next()), LocalTime(now), rules);
    }

    public void Crash(Random random)
    {
        Core = null;
        _syncing = null;
        _inbox.Clear();
        disk.Crash(random);
    }

    public void Freeze(long until) => BusyUntil = Math.Max(BusyUntil, until);

    public void Post(Action<RaftCore, Instant> input) => _inbox.Enqueue(input);

    /// <summary>Runs until the node is idle or blocked, and returns its outgoing messages.</summary>
    public IEnumerable<(NodeId To, RaftMessage Message)> Run(long now, Func<long> syncDelay)
    {
        JustSynced = false;
        if (Core is not { } core || now < BusyUntil)
        {
            return [];
        }

        var outgoing = new List<(NodeId, RaftMessage)>();
        if (_syncing is { } synced)
        {
            _syncing = null;
            Finish(core, synced, outgoing);
        }

        do
        {
            while (_inbox.TryDequeue(out var input))
            {
                input(core, LocalTime(now));
            }

            core.Tick(LocalTime(now));
            var output = core.TakeOutput();
            if (output.NeedsSync)
            {
                disk.Write(output);
                var delay = syncDelay();
                if (delay > 0)
                {
                    _syncing = output;
                    BusyUntil = now + delay;
                    return outgoing;
                }
            }

            Finish(core, output, outgoing);
        }
        while (_inbox.Count > 0);
        return outgoing;
    }

    private void Finish(RaftCore core, RaftOutput output, List<(NodeId, RaftMessage)> outgoing)
    {
        disk.Sync();
        JustSynced |= output.NeedsSync;
        if (output.NeedsSync)
        {
            referee.CheckConfiguration(Id, core.Configuration, disk.Configuration());
        }

        foreach (var entry in output.Append)
        {
            referee.CheckEntry(
                Id, entry, disk.TermAt(entry.Index - 1) ?? throw new Violation($"{Id} persists entry {entry.Index} after a gap"));
        }

        if (core.Role == RaftRole.Leader)
        {
            referee.CheckLeader(Id, core.Term, disk.Load);
        }

        outgoing.AddRange(output.Messages);
        if (output.Restore is { } snapshot)
        {
            referee.CheckRestore(Id, snapshot);
            _state = Referee.StateOf(snapshot);
            Applied = snapshot.Index;
            Restores++;
        }

        foreach (var entry in output.Committed)
        {
            Referee.Require(entry.Index == Applied + 1, $"{Id} is told to apply {entry.Index} after {Applied}");
            _state = Referee.Next(_state, entry);
            Applied = entry.Index;
            referee.CheckApply(Id, entry, _state, core.Term);
        }

        foreach (var read in output.Reads)
        {
            referee.CheckRead(Id, read, Applied);
            Answered.Add(read.Context);
        }
    }

    /// <summary>Queues an input that compacts the log up to the applied index.</summary>
    public void PostCompact() => Post((core, _) => core.Compact(Applied, Referee.StateBytes(_state)));
}
