using System.Runtime.CompilerServices;
using MySqlHa.Gossip;
using MySqlHa.Model;

namespace MySqlHa.Tests.Decisions.Gossip;

/// <summary>Plants a <see cref="SwimFault"/> in the members of a ring: it changes what they hear, say or remember.</summary>
internal sealed class SwimSaboteur(SwimFault fault, SwimOptions options)
{
    private const int LargestAllowedDatagram = 60_000;

    private readonly HashSet<(NodeId Teller, MemberRecord Record)> _told = [];
    private readonly Dictionary<NodeId, Instant> _nextFlood = [];

    /// <summary>What the members are configured with. The checks keep the true options.</summary>
    public SwimOptions Options => fault == SwimFault.IgnoresSize ? options with { MaxDatagramBytes = LargestAllowedDatagram } : options;

    public GossipMessage Heard(Swim swim, GossipMessage message) => fault == SwimFault.None
        ? message
        : message with { Updates = [.. message.Updates.Select(update => Heard(swim, update)).OfType<MemberUpdate>()] };

    public StateExchange Heard(Swim swim, NodeId from, StateExchange message)
    {
        var heard = message.Members.Select(record => Heard(swim, new MemberUpdate(record, from))?.Record);
        return fault == SwimFault.None ? message : message with { Members = [.. heard.OfType<MemberRecord>()] };
    }

    /// <summary>A member continues after a pause.</summary>
    public void Resumed(Swim swim, Instant now)
    {
        if (fault == SwimFault.CountsSleep)
        {
            AwakeTime(swim) = now;
        }
    }

    public SwimOutput TakeOutput(Swim swim, Instant now)
    {
        if (fault == SwimFault.None)
        {
            return swim.TakeOutput();
        }

        if (fault == SwimFault.SuspicionNeverEnds)
        {
            Suspicions(Table(swim)).Clear();
        }

        if (fault == SwimFault.AllHearSuspects && now >= _nextFlood.GetValueOrDefault(swim.Self.Id))
        {
            _nextFlood[swim.Self.Id] = now + options.Period;
            PingAllSuspects(swim);
        }

        var output = swim.TakeOutput();
        return output with
        {
            Datagrams = [.. output.Datagrams.Where(one => IsSent(swim, one.Message)).Select(one => (one.To, Said(one.Message)))],
            Exchanges = [.. output.Exchanges.Select(one => (one.To, Said(swim, one.Message)))],
        };
    }

    /// <summary>Null: the member ignores the update.</summary>
    private MemberUpdate? Heard(Swim swim, MemberUpdate update)
    {
        var said = update.Record;
        if (said.Id == swim.Self.Id)
        {
            var isOfFormerLife = said.Incarnation > swim.Self.Incarnation;
            return fault == SwimFault.NoRefutation || (fault == SwimFault.ForgetsFormerLife && isOfFormerLife) ? null : update;
        }

        if (Table(swim).Find(said.Id) is not { } held)
        {
            return update;
        }

        var isOlder = said.Incarnation < held.Record.Incarnation;
        var isDeathReport = held.IsLiving && said.Incarnation == held.Record.Incarnation && said.Status == MemberStatus.Confirmed;
        if ((fault == SwimFault.OldOverwritesNew && isOlder) || (fault == SwimFault.BelievesHearsay && isDeathReport))
        {
            Put(Table(swim), AwakeTime(swim), held.Record, update, $"is taken as told, because of the fault {fault}", news: true);
        }

        return fault == SwimFault.KeepsOldFacts ? update with { Record = said with { Facts = held.Record.Facts } } : update;
    }

    private bool IsSent(Swim swim, GossipMessage message) => (fault, message) switch
    {
        (SwimFault.NoIndirectProbes, PingRequest) => false,
        (SwimFault.NoRejoin, Ping { Target: { } target }) => swim.Find(target)?.Status != MemberStatus.Confirmed,
        (SwimFault.NoRejoin, Ping) => swim.Members.Count == 1,
        _ => true,
    };

    private GossipMessage Said(GossipMessage message) =>
        message with { Updates = [.. message.Updates.Where(u => IsTold(message, u.Record)).Select(u => Said(message.Sender, u))] };

    /// <summary>Accusations, and the sender's record in a probe or its answer, are sent even if they are no news.</summary>
    private bool IsTold(GossipMessage message, MemberRecord record)
    {
        var isOwn = record.Id == message.Sender;
        if (record.Status != MemberStatus.Alive || (isOwn && message is not News))
        {
            return true;
        }

        return fault switch
        {
            SwimFault.PassesNothingOn => isOwn,
            SwimFault.TellsOnce => _told.Add((message.Sender, record)),
            _ => true,
        };
    }

    private MemberUpdate Said(NodeId sender, MemberUpdate update)
    {
        var isOwnSuspicion = update.From == sender && update.Record.Status == MemberStatus.Suspect;
        return fault == SwimFault.RaisesOthersIncarnation && isOwnSuspicion
            ? update with { Record = update.Record with { Incarnation = update.Record.Incarnation + 1 } }
            : update;
    }

    private StateExchange Said(Swim swim, StateExchange message) =>
        fault == SwimFault.ComparesNothing && message.Kind == ExchangeKind.Compare
            ? new StateExchange(ExchangeKind.Answer, [.. swim.Members])
            : message;

    private static void PingAllSuspects(Swim swim)
    {
        var outbox = OutboxOf(swim);
        foreach (var suspect in Table(swim).Suspects)
        {
            outbox.Ping(suspect.Record, outbox.NextSequence());
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_now")]
    private static extern ref Instant AwakeTime(Swim swim);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_table")]
    private static extern ref MemberTable Table(Swim swim);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_outbox")]
    private static extern ref Outbox OutboxOf(Swim swim);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_suspects")]
    private static extern ref SortedDictionary<NodeId, Suspicion> Suspicions(MemberTable table);

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern void Put(MemberTable table, Instant now, MemberRecord? before, MemberUpdate update, string reason, bool news);
}
