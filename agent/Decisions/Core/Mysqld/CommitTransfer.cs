using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>R27: fetches <see cref="LastCommits"/> from another member, and answers such requests.</summary>
internal sealed class CommitTransfer(NodeContext node)
{
    /// <summary>The pauses between requests double up to this, because a holder cannot send a transaction that is too large.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(30);

    private long _epoch;
    private Instant _nextRequest;
    private TimeSpan _pause;
    private (long Id, NodeId To, CommitsRequest Request)? _reading;

    public void Advance()
    {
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

        if (node.Now < _nextRequest || LastCommits.ToFetch(node.Mysql.Observe()) is not { } last)
        {
            return;
        }

        _nextRequest = node.Now + _pause;
        _pause = _pause * 2 < LongestPause ? _pause * 2 : LongestPause;
        node.Send(last.Holder, new CommitsRequest(last.Epoch, last.Missing));
    }

    public void Receive(NodeId from, CommitsMessage message)
    {
        if (message is CommitsRequest request && node.IsMember(from) && _reading is null)
        {
            var read = new ReadRelayLog(node.Mysqld.NextId(), request.Missing);
            _reading = (read.Id, from, request);
            node.Out.Begin(read);
        }
        else if (message is CommitsResponse response)
        {
            Answered(from, response);
        }
    }

    /// <summary>Whether this result is that of reading the relay log.</summary>
    public bool Ended(EffectDone done)
    {
        if (_reading is not var (id, to, request) || id != done.Id)
        {
            return false;
        }

        _reading = null;
        if (done.Result.Failure is { } why)
        {
            node.Out.Event(EventCodes.EffectFailed, $"passing the last commits to {node.NameOf(to)} failed: {why.Text}");
        }
        else
        {
            node.Send(to, new CommitsResponse(request.Epoch, request.Missing, done.Result.Set, done.Result.Events));
        }

        return true;
    }

    /// <summary>The rest, if there is any, is requested at once.</summary>
    public void Fetched()
    {
        _nextRequest = node.Now;
        _pause = node.Timing.Lease;
    }

    private void Answered(NodeId from, CommitsResponse response)
    {
        var isStillWanted = LastCommits.ToFetch(node.Mysql.Observe()) == new LastCommits(response.Epoch, from, response.Missing);
        if (!isStillWanted)
        {
            return;
        }

        node.Out.Event(
            EventCodes.Duty,
            $"this node fetches the last {response.Sent.Count} transactions from {node.NameOf(from)}, which is far behind");
        _ = node.Mysql.Begin(new ReceiveCommits(node.Mysqld.NextId(), response.Sent, response.Events));
    }
}
