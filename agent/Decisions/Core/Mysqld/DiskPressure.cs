using System.Collections.Immutable;
using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>Find out which clients may be filling the disk.</summary>
public sealed record FindDiskConsumers : Effect, IEffect<RoomUse>;

/// <summary>End statements and sessions of clients, and use the reserve. The effect does not wait for their rollbacks.</summary>
public sealed record EndClients(RoomRemedy Remedy) : Effect;

/// <summary>R27: ends the work of clients that fills the disk, as <see cref="RoomPolicy"/> decides, and waits for free space.</summary>
internal sealed class DiskPressure(NodeState node) : NodePart
{
    private readonly SortedDictionary<long, Instant> _endedAt = [];
    private readonly EffectSlot _search = new(node.Effects);
    private readonly EffectSlot _ending = new(node.Effects);
    private bool _fills;
    private Instant _nextSearch = Instant.Zero;
    private Instant _patientUntil = Instant.Zero;
    private Instant? _ranOutSince;

    /// <summary>A remedy is under way, so a leader with a full disk is not killed yet.</summary>
    public bool MayReturn => node.Now < _patientUntil;

    private bool CanAct => node.Mysqld.State == MysqldState.Running && node.Options.Rules.EndFillingClients;

    /// <summary>Commits wait on a disk without any free space, so a long rollback is not awaited there.</summary>
    private bool RanOutForLong => _ranOutSince is { } since && node.Now - since >= node.Timing.Lease * 2;

    public void DiskFills()
    {
        if (CanAct)
        {
            _fills = true;
            BePatient(node.Timing.Lease * 2);
        }
    }

    public override void Advance()
    {
        var followsUp = _endedAt.Count > 0 && node.Now >= _nextSearch;
        if (CanAct && !_search.IsBusy && (_fills || followsUp))
        {
            var fills = _fills;
            _fills = false;
            _search.Begin(new FindDiskConsumers(), (use, failure) => Found(use, failure, fills));
        }
    }

    public override void MysqldExited()
    {
        _endedAt.Clear();
        _fills = false;
        _search.Abandon();
        _patientUntil = Instant.Zero;
        _ranOutSince = null;
    }

    private void Found(RoomUse? use, Reason? failure, bool fills)
    {
        _nextSearch = node.Now + node.Timing.Heartbeat;
        if (use is not null)
        {
            Remedy(use, fills);
        }
        else
        {
            node.Out.Event(EventCodes.EffectFailed, $"finding the clients that fill the disk failed: {failure?.Text}");
            _endedAt.Clear();
        }
    }

    private void Ended(Reason? failure)
    {
        if (failure is not null)
        {
            node.Out.Event(EventCodes.EffectFailed, $"ending the clients that fill the disk failed: {failure.Text}");
        }
    }

    private void Remedy(RoomUse use, bool fills)
    {
        var ended = _endedAt.ToDictionary(e => e.Key, e => node.Now - e.Value);
        var remedy = RoomPolicy.Decide(use, fills, ended, node.Timing);
        var ending = use.Users.Where(user => RoomPolicy.IsEnding(user, ended, node.Timing.Lease)).Select(user => user.Session.Id);
        foreach (var over in ended.Where(e => e.Value >= node.Timing.Lease).Select(e => e.Key).Except(ending))
        {
            _ = _endedAt.Remove(over);
        }

        var why = $"the disk had only {use.Free / DiskSpace.MiB} MiB free; enlarge it, or do this work in smaller parts";
        Record(remedy.Statements, EventCodes.StatementEnded, $"its statement was ended, because {why}");
        Record(remedy.Sessions, EventCodes.SessionEnded, $"ended, because {why}");
        if (!remedy.IsEmpty)
        {
            _ending.Begin(new EndClients(remedy), Ended);
        }

        var isAwaited = _endedAt.Count > 0;
        _ranOutSince = isAwaited && use.Free < DiskSpace.MiB ? _ranOutSince ?? node.Now : null;

        // Even without a remedy the gauge gets time for a reading: MySQL may have ended the statement by itself.
        BePatient(isAwaited ? node.Timing.Lease * 2 : node.Timing.Heartbeat * 2);
    }

    private void BePatient(TimeSpan time) => _patientUntil = RanOutForLong ? Instant.Zero : node.Now + time;

    private void Record(ImmutableArray<ClientSession> sessions, EventCode code, string what)
    {
        foreach (var session in sessions)
        {
            _endedAt[session.Id] = node.Now;
            node.Out.Event(code, $"{session}: {what}");
        }
    }
}
