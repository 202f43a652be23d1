using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>R27: fetches <see cref="LastCommits"/> from another member, and answers such requests.</summary>
internal sealed class CommitTransfer(NodeState node, MysqldReconciler reconciler, MysqldSteps steps, StepResults results) : NodePart
{
    /// <summary>The pauses between requests double up to this, because a holder cannot send a transaction that is too large.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(30);

    private readonly EffectSlot _reading = new(node.Effects);
    private long _epoch;
    private int _received;
    private Instant _nextRequest;
    private TimeSpan _pause;

    public override void Advance()
    {
        if (_received != results.CommitsReceived)
        {
            // The rest, if there is any, is requested at once.
            _received = results.CommitsReceived;
            _nextRequest = node.Now;
            _pause = node.Timing.Lease;
        }

        if (node.State.Current is not { Closed: true } closed || !node.Options.Rules.FetchLastCommits)
        {
            return;
        }

        if (_epoch != closed.Number)
        {
            // A short backlog is applied sooner.
            _epoch = closed.Number;
            _nextRequest = node.Now + (node.Timing.Lease / 2);
            _pause = node.Timing.Lease;
        }

        if (node.Now < _nextRequest || LastCommits.ToFetch(reconciler.Observe()) is not { } last)
        {
            return;
        }

        _nextRequest = node.Now + _pause;
        _pause = _pause * 2 < LongestPause ? _pause * 2 : LongestPause;
        node.Send(last.Holder, new CommitsRequest(last.Epoch, last.Missing));
    }

    public void Receive(NodeId from, CommitsMessage message)
    {
        if (message is CommitsRequest request && node.IsMember(from) && !_reading.IsBusy)
        {
            _reading.Begin(new ReadRelayLog(request.Missing), (read, failure) => PassOn(from, request, read, failure));
        }
        else if (message is CommitsResponse response)
        {
            Answered(from, response);
        }
    }

    private void PassOn(NodeId to, CommitsRequest request, RelayLogPiece? read, Reason? failure)
    {
        if (read is null)
        {
            node.Out.Event(EventCodes.EffectFailed, $"passing the last commits to {node.NameOf(to)} failed: {failure?.Text}");
        }
        else
        {
            node.Send(to, new CommitsResponse(request.Epoch, request.Missing, read.Set, read.Events));
        }
    }

    private void Answered(NodeId from, CommitsResponse response)
    {
        var isStillWanted = LastCommits.ToFetch(reconciler.Observe()) == new LastCommits(response.Epoch, from, response.Missing);
        if (!isStillWanted)
        {
            return;
        }

        node.Out.Event(
            EventCodes.Duty,
            $"this node fetches the last {response.Sent.Count} transactions from {node.NameOf(from)}, which is far behind");
        _ = steps.Begin(new ReceiveCommits(response.Sent, response.Events));
    }
}
