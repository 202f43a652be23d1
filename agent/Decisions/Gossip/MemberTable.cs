using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Gossip;

/// <summary>
/// This node's knowledge about every member. Of two updates about a member, the one with the higher incarnation wins, and at the same
/// incarnation the later status. So all tables that received the same updates agree, whatever their order. There are two exceptions. If
/// another node says that a living member is dead, the member only becomes suspect, so that one deaf node cannot declare all others dead.
/// And a suspect is confirmed dead only when its time to refute has run out here; nodes that say that it is dead only shorten that time.
/// </summary>
internal sealed class MemberTable(LocalMember oneself, SwimOptions options, BroadcastQueue rumours, List<MemberChange> changes)
{
    private readonly Dictionary<NodeId, Member> _members = [];
    private readonly SortedDictionary<NodeId, Member> _gone = [];
    private readonly SortedDictionary<NodeId, Suspicion> _suspects = [];
    private readonly SortedRecords _living = new();
    private readonly SortedRecords _all = new(oneself.Record);
    private ImmutableArray<MemberRecord> _snapshot;

    /// <summary>Increases with each change, so results computed from the table stay valid as long as it is the same.</summary>
    public long Version { get; private set; }

    /// <summary>The other members that are confirmed dead or have departed; usually few.</summary>
    public IReadOnlyCollection<Member> Gone => _gone.Values;

    public bool HasSuspects => _suspects.Count > 0;

    public IEnumerable<Member> Suspects => _suspects.Keys.Select(id => _members[id]);

    /// <summary>The others that are alive or suspect, sorted by id.</summary>
    public IReadOnlyList<MemberRecord> Living => _living;

    /// <summary>All members, this node included, sorted by id. Rebuilt on the first read after a change.</summary>
    public ImmutableArray<MemberRecord> All => _snapshot.IsDefault ? _snapshot = [.. _all] : _snapshot;

    /// <summary>Living members, this node included.</summary>
    public int Size => _living.Count + 1;

    public Instant NextSuspicionEnd => _suspects.Count == 0 ? Instant.Never : _suspects.Values.Min(s => s.Deadline);

    public Member? Find(NodeId id) => _members.GetValueOrDefault(id);

    /// <summary>A member's name, for messages; the beginning of its id if the member is unknown.</summary>
    public string NameOf(NodeId id) => _all.Find(id)?.Facts.Name ?? id.Short;

    /// <summary>Applies an update about another member. Older updates change nothing.</summary>
    /// <param name="now">This node's awake time.</param>
    /// <param name="heard">The update, with the node that originated it.</param>
    /// <param name="news">Whether to spread the update if the member is new to this node.</param>
    public void Apply(Instant now, MemberUpdate heard, bool news = true)
    {
        var record = heard.Record;
        if (!_members.TryGetValue(record.Id, out var held))
        {
            AddMember(now, heard, news);
        }
        else if (record.Incarnation > held.Record.Incarnation)
        {
            ApplyNewer(now, held, heard);
        }
        else if (record.Incarnation == held.Record.Incarnation && record.Status > MemberStatus.Alive)
        {
            ApplyAccusation(now, held, heard);
        }
    }

    /// <summary>This node's own probe failed.</summary>
    public void Accuse(Instant now, NodeId id, string reason)
    {
        if (Find(id) is not { IsLiving: true } held)
        {
            return;
        }

        var suspect = held.Record with { Status = MemberStatus.Suspect };
        if (held.Record.Status == MemberStatus.Alive)
        {
            Put(now, held.Record, new MemberUpdate(suspect, oneself.Id), reason);
        }
        else
        {
            Apply(now, new MemberUpdate(suspect, oneself.Id));
        }
    }

    /// <summary>Confirms the suspects whose time to refute is over.</summary>
    public void EndSuspicions(Instant now)
    {
        if (NextSuspicionEnd > now)
        {
            return;
        }

        foreach (var (id, suspicion) in _suspects.Where(s => s.Value.Deadline <= now).ToList())
        {
            var held = _members[id].Record;
            var reason = $"is confirmed dead: it did not refute a suspicion for {suspicion.Age(now).TotalSeconds:0.0} s"
                + $" (suspecting nodes: {suspicion.Accusers})";
            SetStatus(now, held, MemberStatus.Confirmed, reason);
        }
    }

    /// <summary>
    /// Marks members as departed that have been dead for long, and forgets those that departed long ago. Forgetting is not reported as a
    /// change.
    /// </summary>
    public void Sweep(Instant now)
    {
        foreach (var member in _gone.Values.Where(m => m.Since + options.DepartedAfter <= now).ToList())
        {
            if (member.Record.Status == MemberStatus.Departed)
            {
                Forget(member.Record.Id);
            }
            else
            {
                SetStatus(
                    now, member.Record, MemberStatus.Departed,
                    $"counts as departed: it has been dead for {options.DepartedAfter.TotalHours:0.#} hours");
            }
        }
    }

    /// <summary>Marks dead members as departed if a living member now has their address.</summary>
    public void GiveUpAddress(Instant now, MemberRecord owner)
    {
        var dead = _gone.Values.Select(m => m.Record).Where(r => r.Status == MemberStatus.Confirmed && IsAt(owner, r)).ToList();
        foreach (var record in dead)
        {
            SetStatus(
                now, record, MemberStatus.Departed,
                $"counts as departed: it is dead, and another node, {owner.Facts.Name}, now has its address {owner.Place}");
        }
    }

    public void LocalMemberChanged()
    {
        if (!ReferenceEquals(_all.Find(oneself.Id), oneself.Record))
        {
            _all.Put(oneself.Record);
            Changed();
        }
    }

    private void AddMember(Instant now, MemberUpdate heard, bool news)
    {
        // A departed member may have been forgotten here already. If it were accepted again from nodes that still remember it, that would
        // never end.
        if (heard.Record.Status == MemberStatus.Departed || (_members.Count >= MemberLimits.Members - 1 && !MakeRoom()))
        {
            return;
        }

        var reason = heard.From == heard.Record.Id ? "joined the ring" : $"joined the ring, according to {NameOf(heard.From)}";
        Put(now, null, heard, reason, news);
    }

    private bool MakeRoom()
    {
        var oldest = _gone.Values.Where(m => m.Record.Status == MemberStatus.Departed).OrderBy(m => m.Since).FirstOrDefault();
        if (oldest is not null)
        {
            Forget(oldest.Record.Id);
        }

        return oldest is not null;
    }

    private void ApplyNewer(Instant now, Member held, MemberUpdate heard)
    {
        var record = heard.Record;
        if (record.Status == MemberStatus.Confirmed && held.IsLiving)
        {
            heard = heard with { Record = record with { Status = MemberStatus.Suspect } };
        }

        Put(now, held.Record, heard, ReasonOfNewer(held.Record, heard));
    }

    /// <summary>Applies an accusation that has the same incarnation as the stored record.</summary>
    private void ApplyAccusation(Instant now, Member held, MemberUpdate heard)
    {
        switch (held.Record.Status)
        {
            case MemberStatus.Alive:
                var suspect = held.Record with { Status = MemberStatus.Suspect };
                Put(now, held.Record, heard with { Record = suspect }, $"is suspected by {NameOf(heard.From)}");
                break;
            case MemberStatus.Suspect when held.Suspicion!.Accuse(heard.From):
                // Another node suspects the member too. That is passed on, because it shortens the suspicion at other nodes too.
                rumours.Add(heard with { Record = held.Record });
                break;
            case MemberStatus.Confirmed when heard.Record.Status == MemberStatus.Departed:
                Put(now, held.Record, heard, $"counts as departed, according to {NameOf(heard.From)}");
                break;
            default:
                break;
        }
    }

    private string ReasonOfNewer(MemberRecord held, MemberUpdate heard)
    {
        var record = heard.Record;
        return record.Status switch
        {
            MemberStatus.Departed => "left the ring",
            MemberStatus.Suspect => $"is suspected by {NameOf(heard.From)}",
            MemberStatus.Confirmed => $"is confirmed dead again, according to {NameOf(heard.From)}",
            _ when record.Address != held.Address && held.Status == MemberStatus.Alive =>
                $"gossips from {record.Place} while alive at {held.Place}: it moved, or two nodes share one id",
            _ when record.Address != held.Address => $"is back, at {record.Place}",
            _ when held.Status == MemberStatus.Alive =>
                record.Facts != held.Facts ? "updated its gossip metadata" : "renewed its gossip record",
            _ when held.Status == MemberStatus.Suspect => "is alive: it refuted the suspicion",
            _ => "is back",
        };
    }

    /// <summary>Changes a member's status, with this node as the origin of the update.</summary>
    private void SetStatus(Instant now, MemberRecord held, MemberStatus status, string reason) =>
        Put(now, held, new MemberUpdate(held with { Status = status }, oneself.Id), reason);

    private void Put(Instant now, MemberRecord? before, MemberUpdate update, string reason, bool news = true)
    {
        var record = update.Record;
        var same = before?.Status == record.Status ? _members[record.Id] : null;
        var suspicion = record.Status == MemberStatus.Suspect ? NewSuspicion(now, update.From) : null;
        var member = new Member(record, update.From, same?.Since ?? now, suspicion);
        _members[record.Id] = member;
        _all.Put(record);
        if (member.IsLiving)
        {
            _living.Put(record);
            _ = _gone.Remove(record.Id);
        }
        else
        {
            _living.Remove(record.Id);
            _gone[record.Id] = member;
        }

        _ = _suspects.Remove(record.Id);
        if (suspicion is not null)
        {
            _suspects[record.Id] = suspicion;
        }

        Changed();
        if (news)
        {
            rumours.Add(update);
        }

        changes.Add(new MemberChange(before, record, reason));
        SettleAddress(now, record);
    }

    private void SettleAddress(Instant now, MemberRecord record)
    {
        if (record.Status == MemberStatus.Alive)
        {
            GiveUpAddress(now, record);
        }
        else if (record.Status == MemberStatus.Confirmed
            && _all.FirstOrDefault(r => r.Status == MemberStatus.Alive && IsAt(r, record)) is { } owner)
        {
            GiveUpAddress(now, owner);
        }
    }

    /// <summary>Another member with the same gossip address.</summary>
    private static bool IsAt(MemberRecord owner, MemberRecord other) => owner.Id != other.Id && owner.Gossip == other.Gossip;

    private Suspicion NewSuspicion(Instant now, NodeId accuser)
    {
        // Independent accusations are expected only if the ring has enough members besides the suspect and the first accuser.
        var wanted = options.SuspicionMult - 2;
        var min = options.SuspicionMin(Size);
        return new Suspicion(now, accuser, Size - 2 < wanted ? 0 : wanted, min, min * options.SuspicionMaxMult);
    }

    private void Forget(NodeId id)
    {
        _ = _members.Remove(id);
        _ = _gone.Remove(id);
        _all.Remove(id);
        rumours.Remove(id);
        Changed();
    }

    private void Changed()
    {
        Version++;
        _snapshot = default;
    }
}
