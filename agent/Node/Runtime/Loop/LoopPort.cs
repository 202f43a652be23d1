using System.Collections.Concurrent;
using System.Collections.Immutable;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>
/// All that other threads have of the loop: its inbox, and the immutable values that it publishes. It exists before the core does, and
/// inputs wait in the inbox until the loop runs.
/// </summary>
/// <param name="atStart">The record on the disk, which holds until the core knows the cluster's secret.</param>
internal sealed class LoopPort(LocalRecord atStart)
{
    private const int InboxLimit = 16384;

    private readonly ConcurrentDictionary<long, TaskCompletionSource<OperatorAnswer>> _calls = new();
    private readonly ConcurrentQueue<Func<IEnumerable<KeyValuePair<string, long>>>> _counters = [];
    private volatile SharedView? _view;
    private volatile ClusterState _state = ClusterState.Empty;
    private volatile LocalRecord _local = atStart;
    private volatile bool _beganWithData = true;
    private long _nextCall;
    private long _leaseUntil;
    private long _steppedAt;
    private long _droppedInputs;

    public Inbox Inbox { get; } = new(InboxLimit);

    /// <summary>The events since the agent started.</summary>
    public EventHistory History { get; } = new(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() * 1000);

    public SharedView Shared => _view ?? throw new InvalidOperationException("the core does not exist yet");

    /// <summary>The latest view; null: the core does not exist yet.</summary>
    public ClusterView? View => _view?.Read();

    /// <summary>The same, for what is started after the core.</summary>
    public ClusterView KnownView => Shared.Read();

    public ClusterState State => _state;

    /// <summary>Null: the cluster never was a standby, and never had one.</summary>
    public StandbyRecord? Standby => _state.Standby;

    /// <summary>Null: the cluster never had a link.</summary>
    public LinkRecord? Link => _state.Link;

    /// <summary>The rest of this node's lease, by the clock and independent of the loop.</summary>
    public TimeSpan LeaseLeft => new Instant(Interlocked.Read(ref _leaseUntil)) - BootClock.Now;

    /// <summary>The time since the last step ended; before the first step, since the core was created.</summary>
    public TimeSpan SinceStep => BootClock.Now - new Instant(Interlocked.Read(ref _steppedAt));

    /// <summary>What the node knows of its cluster.</summary>
    public LocalRecord Local() => _local;

    /// <summary>This node may be writable now.</summary>
    public bool LeaseRuns() => LeaseLeft > TimeSpan.Zero;

    /// <summary>The cluster began with existing data.</summary>
    public bool BeganWithData() => _beganWithData;

    /// <summary>Names and addresses of the cluster's members, as far as this node knows them.</summary>
    public IEnumerable<string> MembersNames() =>
        from member in View?.Members ?? []
        where member.IsMember()
        from name in (string[])[member.Address.Host, member.Name]
        select name;

    public void Post(CoreInput input)
    {
        if (!Inbox.TryAdd(input))
        {
            _ = Interlocked.Increment(ref _droppedInputs);
        }
    }

    /// <summary>
    /// Adds an input that must not be lost, such as the result of an effect: it waits for room, where a message would be dropped.
    /// </summary>
    public void PostOrWait(CoreInput input) => Inbox.Add(input);

    /// <param name="refused">Why the request is already refused; null: it is not.</param>
    public async Task<OperatorAnswer> AskAsync(OperatorRequest request, Caller caller, Reason? refused, CancellationToken cancellation)
    {
        var call = Interlocked.Increment(ref _nextCall);
        var answer = new TaskCompletionSource<OperatorAnswer>(TaskCreationOptions.RunContinuationsAsynchronously);
        _calls[call] = answer;
        try
        {
            PostOrWait(new OperatorCalled(call, request, caller, refused));
            return await answer.Task.WaitAsync(cancellation);
        }
        finally
        {
            _ = _calls.TryRemove(call, out _);
        }
    }

    /// <summary>Adds counters to those of each view.</summary>
    public void Count(Func<IEnumerable<KeyValuePair<string, long>>> read) => _counters.Enqueue(read);

    /// <summary>Called once, before the loop runs. The methods below are for the loop's thread.</summary>
    public void Open(NodeCore core)
    {
        Follow(core);
        NoteStep();
        _view = new SharedView(core.View(BootClock.Now), wakeLoop: () => Post(Tick.Instance));
    }

    /// <summary>Called after each step, before its effects begin.</summary>
    public void Follow(NodeCore core)
    {
        _state = core.State;
        _local = core.Local.ClusterSecret.Length > 0 ? core.Local : _local;
        _beganWithData = core.BeganWithData;
    }

    public void NoteLease(Instant until) => Interlocked.Exchange(ref _leaseUntil, until.Micros);

    public void NoteStep() => Interlocked.Exchange(ref _steppedAt, BootClock.Now.Micros);

    public void Answer(OperatorReply reply) => _calls.GetValueOrDefault(reply.CallId)?.TrySetResult(reply.Answer);

    public ImmutableSortedDictionary<string, long> Counters() =>
        ImmutableSortedDictionary.CreateRange(_counters.SelectMany(read => read()))
            .Add("inputs_dropped", Interlocked.Read(ref _droppedInputs));
}
