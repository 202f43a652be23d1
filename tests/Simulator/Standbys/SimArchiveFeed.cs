using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>Passes the primary's archived log to a leader's channel, as <c>ArchiveFeed</c> and <c>ArchiveTail</c> do.</summary>
internal sealed class SimArchiveFeed(SimRegion region, SimNode node, SimBackups primary, ArchivePosition start)
{
    private readonly Queue<Transaction> _relay = [];
    private readonly Queue<(GtidSet Wanted, ArchivePosition After)> _sent = [];
    private readonly long _agent = node.AgentLife;
    private ArchivePosition _read = start;
    private EndRequest? _request;
    private string? _break;
    private int _applied;

    public ArchivePosition Applied { get; private set; } = start;
    public string? Problem { get; private set; }
    public bool HasEnded { get; set; }
    public bool IsAllApplied => _sent.Count == 0;
    public string? Break => IsAllApplied ? _break : null;
    public bool HasReachedEnd => _request?.Objects <= _applied;

    /// <summary>It will not get the server any further.</summary>
    public bool IsOver => !node.Mysqld.Channel.Runs || (HasEnded && IsAllApplied);

    public void Start()
    {
        node.Mysqld.Channel.Start(_relay);
        Poll();
    }

    public void SeekEnd(bool stops) => _request = new EndRequest(stops);

    public void Confirm()
    {
        while (_sent.TryPeek(out var next) && node.Mysqld.Executed.Contains(next.Wanted))
        {
            Applied = _sent.Dequeue().After;
            _applied++;
        }
    }

    private void Poll()
    {
        HasEnded |= _agent != node.AgentLife || !node.Mysqld.Channel.Runs;
        if (!HasEnded)
        {
            var request = _request is { Objects: null } ? _request : null;
            region.Access.Request(node, () => primary.After(_read), found => Received(primary.IsUnreadable ? null : found, request));
        }
    }

    private void Received(List<SimLogObject>? found, EndRequest? request)
    {
        Problem = found is null ? SimRegion.NoAnswer : null;
        foreach (var next in (found ?? []).TakeWhile(_ => !HasEnded))
        {
            Send(next);
        }

        if (found is not null && request is not null && !HasEnded)
        {
            request.Objects = _applied + _sent.Count;
            HasEnded = request.Stops;
        }

        region.World.After(150_000, () => node.WhenAwake(SimProcess.Agent, Poll));
    }

    private void Send(SimLogObject next)
    {
        var fit = _read.FitOf(next.Before, next.Holds, next.Undone);
        if (fit != ArchiveFit.Continues && !region.World.Mutation.Effects.AppliesAnyObject)
        {
            (_break, HasEnded) = ($"object {next.Epoch}/{next.Number} does not fit: {fit}", true);
            return;
        }

        var wanted = next.Holds.Minus(_read.Transactions);
        var until = next.Until > _read.Until ? next.Until : _read.Until;
        _read = new ArchivePosition(next.Epoch, next.Number, _read.Transactions.Union(wanted), until);
        _sent.Enqueue((wanted, _read));
        next.Log.Where(transaction => wanted.Contains(transaction.Gtid)).ToList().ForEach(_relay.Enqueue);
    }

    private sealed record EndRequest(bool Stops)
    {
        /// <summary>How many objects were sent up to the end; null: it is not found yet.</summary>
        public int? Objects { get; set; }
    }
}
