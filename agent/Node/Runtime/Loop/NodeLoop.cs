using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using MySqlHa.Api;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Forwarding;
using MySqlHa.Gossip;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Notifications;
using MySqlHa.Transport;

namespace MySqlHa.Runtime;

/// <summary>
/// Runs the <see cref="NodeCore"/> in one thread, and is the only place that waits. Sockets, SQL results and process exits only add inputs
/// to its inbox. The output of each step is made durable (fsync) before anything of it is sent or begun. A promotion begins at the same
/// time, and makes nothing writable before.
/// </summary>
internal sealed class NodeLoop : IRingReceiver
{
    private const int InboxLimit = 16384;
    private readonly Inbox _inbox = new(InboxLimit);
    private readonly ConcurrentDictionary<long, TaskCompletionSource<OperatorAnswer>> _calls = new();
    private readonly NodeCore _core;
    private readonly RaftLogFile _log;
    private readonly string _localFile;
    private readonly RestartNotes _notes;
    private readonly GuardClient _guard;
    private readonly SyncWatch _disk;
    private readonly ILogger _logger;
    private readonly FrameSender _frames;
    private readonly SharedView _view;
    private readonly SecondCopies _copies = new();
    private readonly RepeatedReports _reports = new();
    private readonly EventHistory _events = new(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() * 1000);
    private long _nextCall;
    private long _leaseUntil;
    private long _steppedAt = BootClock.Now.Micros;
    private long _droppedInputs;

    public NodeLoop(NodeCore core, RaftLogFile log, string localFile, RestartNotes notes, GuardClient guard, SyncWatch disk, ILogger logger)
    {
        _core = core;
        _log = log;
        _localFile = localFile;
        _notes = notes;
        _guard = guard;
        _disk = disk;
        _logger = logger;
        _frames = new FrameSender(logger, node => View.NameOf(node));
        _view = new SharedView(core.View(BootClock.Now), wakeLoop: () => Post(Tick.Instance));
    }

    /// <summary>Set before <see cref="Run"/>, because the transport and the effects need this loop first.</summary>
    public RingTransport? Ring { get; set; }

    public EffectRunner? Effects { get; set; }

    /// <summary>Null: this node has no proxy.</summary>
    public ClientProxy? Proxy { get; set; }

    public ProxyHub? Proxies { get; set; }

    /// <summary>Null: events are not sent anywhere.</summary>
    public EventPublisher? Publisher { get; set; }

    /// <summary>Null: there is no API yet.</summary>
    public ApiServer? Api { get; set; }

    /// <summary>The state of the cluster, see <see cref="SharedView"/>.</summary>
    public ClusterView View => _view.Read();

    /// <summary>The events since the agent started.</summary>
    public IEventSource Events => _events;

    /// <summary>The rest of this node's lease, by the clock and independent of the loop.</summary>
    public TimeSpan LeaseLeft => new Instant(Interlocked.Read(ref _leaseUntil)) - BootClock.Now;

    /// <summary>The time since the last step ended; before the first step, since the loop was created.</summary>
    public TimeSpan SinceStep => BootClock.Now - new Instant(Interlocked.Read(ref _steppedAt));

    public void Post(CoreInput input)
    {
        if (!_inbox.TryAdd(input))
        {
            _ = Interlocked.Increment(ref _droppedInputs);
        }
    }

    /// <summary>
    /// Adds an input that must not be lost, such as the result of an effect: it waits for room, where a message would be dropped.
    /// </summary>
    public void PostOrWait(CoreInput input) => _inbox.Add(input);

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

    public void OnDatagram(NodeId from, string fromHost, int fromPort, ReadOnlyMemory<byte> payload)
    {
        try
        {
            if (!PeerCodec.IsUrgent(payload.Span))
            {
                Post(new DatagramReceived(fromHost, fromPort, GossipCodec.Decode(payload.Span)));
            }
            else if (!_copies.IsExpected(BootClock.Now, from, asDatagram: true, payload.Span)
                && PeerCodec.DecodeUrgent(payload.Span) is var message
                && !_copies.IsDuplicate(BootClock.Now, from, asDatagram: true, payload.Span))
            {
                Post(new FrameReceived(from, message));
            }
        }
        catch (FormatException e)
        {
            NodeLog.FrameDropped(_logger, fromHost, e.Message);
        }
    }

    public void OnFrame(NodeId from, ReadOnlyMemory<byte> payload)
    {
        if (_copies.IsExpected(BootClock.Now, from, asDatagram: false, payload.Span))
        {
            return;
        }

        try
        {
            var message = _reports.Decode(from, payload.Span);
            if (!Urgency.Of(message) || !_copies.IsDuplicate(BootClock.Now, from, asDatagram: false, payload.Span))
            {
                Post(new FrameReceived(from, message));
            }
        }
        catch (FormatException e)
        {
            NodeLog.FrameDropped(_logger, View.NameOf(from), e.Message);
        }
    }

    /// <summary>The node stopped because its disk was full. It may be started again when there is room.</summary>
    public bool EndedByFullDisk { get; private set; }

    /// <summary>Runs until cancelled (0), until the node can no longer store what it has to (1), or until it has to reboot.</summary>
    public int Run(CancellationToken stopping)
    {
        CoreInput? input = Tick.Instance;
        while (!_core.MustReboot)
        {
            try
            {
                // A node that can store nothing stays silent, so that it neither leads nor is counted on.
                _disk.WaitWhileStalled(stopping);
                Step(input ?? Tick.Instance);
                var wait = _core.NextDeadline - BootClock.Now;
                var milliseconds = (int)Math.Clamp(Math.Ceiling(wait.TotalMilliseconds), 0, 1000);
                input = _inbox.Take(milliseconds, stopping);
            }
            catch (OperationCanceledException)
            {
                break;
            }
            catch (Exception e) when (e is StorageException or IOException or UnauthorizedAccessException)
            {
                NodeLog.CannotPersist(_logger, e.Message);
                EndedByFullDisk = DiskWatch.IsFull(e);
                if (_core.MysqldMayBeWritable)
                {
                    // Its lease is no longer renewed, so mysqld is killed now.
                    Effects!.Leading.Ends(EndedByFullDisk ? LeaderEnd.DiskFull : LeaderEnd.Fenced, BootClock.Now);
                    Effects.Begin(new KillMysqld(new Reason(ReasonCodes.NoMemory, "its agent cannot write its state to disk")));
                    Proxies!.TellEnd();
                }

                _inbox.Close();
                return 1;
            }
        }

        NodeLog.Stopping(_logger);
        Leave();
        return _core.MustReboot ? MachineWatch.RebootExitCode ?? 0 : 0;
    }

    private void Step(CoreInput input)
    {
        var began = BootClock.Now;
        var output = _core.Step(began, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), input);
        // Clients wait for a promotion, so it begins while the record is being written. It makes nothing writable before that is done.
        var kept = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        foreach (var promote in output.Effects.OfType<PromoteServer>())
        {
            _guard.Order(Effects!.Running, output.FenceAt);
            Effects.Begin(promote, kept.Task);
        }

        Persist(output);
        _ = Interlocked.Exchange(ref _leaseUntil, output.LeaseUntil.Micros);
        _notes.KeepLease(output.LeaseUntil, began);
        _guard.Order(Effects!.Running, output.FenceAt);
        kept.SetResult();
        if (output.Routes is { } routes)
        {
            // This comes before an effect that stops a leader, so that its clients are disconnected first.
            Proxy?.Follow(routes);
        }

        Proxies!.Follow(_core);
        foreach (var (host, port, message) in output.Datagrams)
        {
            Ring!.SendDatagram(host, port, GossipCodec.Encode(message));
        }

        _frames.Send(Ring!, output.Frames);

        foreach (var effect in output.Effects.Where(e => e is not PromoteServer))
        {
            Effects!.Begin(effect);
        }

        if (output.Events.Length > 0 || output.Effects.Length > 0 || output.Replies.Length > 0)
        {
            _view.Invalidate();
        }

        foreach (var reply in output.Replies)
        {
            if (_calls.TryGetValue(reply.CallId, out var call))
            {
                _ = call.TrySetResult(reply.Answer);
            }
        }

        if (output.Events.Length > 0)
        {
            PublishEvents(output.Events);
        }

        _notes.KeepAnnounced(_core.AppliedIndex);
        _ = Interlocked.Exchange(ref _steppedAt, BootClock.Now.Micros);
        PublishView();
        var took = BootClock.Now - began;
        if (took > TimeSpan.FromMilliseconds(200))
        {
            NodeLog.SlowStep(_logger, (long)took.TotalMilliseconds);
        }
    }

    private void PublishEvents(ImmutableArray<ClusterEvent> events)
    {
        var self = _view.Last.Self;
        _events.Add(DateTimeOffset.UtcNow, events.Select(e => e.Scope == EventScope.Node && e.Node is null ? e with { Node = self } : e));
        foreach (var one in events)
        {
            NodeLog.Happened(_logger, one.Text, one.Code, one.Node?.Hex ?? "", one.Epoch);
        }
    }

    private void Persist(CoreOutput output)
    {
        foreach (var save in output.RaftSaves)
        {
            _log.Save(save);
        }

        if (output.Local is { } local)
        {
            DurableFile.WriteChecked(
                _localFile, JsonSerializer.SerializeToUtf8Bytes(local, FailoverJson.Default.LocalRecord), DurableFile.Private);
        }
    }

    private void PublishView()
    {
        if (!_view.IsWanted)
        {
            return;
        }

        _view.IsWanted = false;
        var now = BootClock.Now;
        var view = _core.View(now) with
        {
            Counters = Counters(),
            Proxy = Proxies!.AddTo(Proxy?.View()),
            SessionsStarting = Proxies.IsStarting,
        };
        _view.Publish(view, now);
    }

    private ImmutableSortedDictionary<string, long> Counters()
    {
        var ring = Ring?.Counters;
        return ring is null
            ? ImmutableSortedDictionary<string, long>.Empty
            : ImmutableSortedDictionary.CreateRange(
            [
                KeyValuePair.Create("datagrams_sent", ring.DatagramsSent),
                KeyValuePair.Create("datagrams_received", ring.DatagramsReceived),
                KeyValuePair.Create("datagrams_refused", ring.DatagramsRefused),
                KeyValuePair.Create("connections_refused", ring.ConnectionsRefused),
                KeyValuePair.Create("frames_sent", ring.FramesSent),
                KeyValuePair.Create("frames_received", ring.FramesReceived),
                KeyValuePair.Create("frames_dropped", ring.FramesDropped),
                KeyValuePair.Create("requests_refused", Api?.Refused ?? 0),
                KeyValuePair.Create("inputs_dropped", Interlocked.Read(ref _droppedInputs)),
                .. Publisher?.Counters ?? [],
            ]);
    }

    /// <summary>
    /// Before the agent stops: hands Raft's leadership over, and requests a longer lease for a leader, so that nobody waits for an election
    /// or takes over. It does not wait long if nobody answers.
    /// </summary>
    private void Leave()
    {
        try
        {
            Step(StopAsked.Instance);
            var until = BootClock.Now + TimeSpan.FromSeconds(3);
            while (!_core.MayStop && BootClock.Now < until)
            {
                Step(_inbox.Take(5, CancellationToken.None) ?? Tick.Instance);
            }
        }
        catch (Exception e) when (e is StorageException or IOException)
        {
            NodeLog.CannotPersist(_logger, e.Message);
        }

        _inbox.Close();
    }
}
