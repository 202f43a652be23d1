using System.Collections.Immutable;
using System.Text.Json.Serialization;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>
/// An object of the archived log, 'log/EPOCH/NUMBER': transactions that one leader committed, in the order of its binary log. The events
/// form a valid binary log: the magic bytes, a format description event, then the events of the leader's log. An object contains whole
/// transactions, or one part of a large transaction (<see cref="LogHead.Part"/>). Such a part may begin and end within an event, and the
/// next object continues it.
/// </summary>
/// <param name="Head">Describes the object's transactions, and those before it.</param>
/// <param name="Events">Empty if nothing was committed up to <see cref="LogHead.Until"/>.</param>
internal sealed record LogObject(LogHead Head, byte[] Events);

public sealed record LogHead
{
    private readonly GtidSet? _lost = GtidSet.Empty;

    public int Format { get; init; } = 1;

    public required long Epoch { get; init; }

    /// <summary>The number within the epoch, from 1 on without gaps.</summary>
    public required long Number { get; init; }

    /// <summary>
    /// SHA-256 of the previous object's content in hex, whichever leader wrote that object; empty: this is the first object of all.
    /// </summary>
    public required string Previous { get; init; }

    /// <summary>
    /// All transactions that the cluster had before this object: those in earlier objects, and those from before archiving began. A base
    /// copy that contains this set needs no earlier objects.
    /// </summary>
    public required GtidSet Before { get; init; }

    /// <summary>The transactions that end in this object.</summary>
    public required GtidSet Holds { get; init; }

    /// <summary>
    /// Transactions that were archived earlier, and that an operator has given up since by accepting a data loss. Restores to later moments
    /// leave them out.
    /// </summary>
    public GtidSet Undone { get; init; } = GtidSet.Empty;

    /// <summary>
    /// Transactions that were committed after archiving began but are in no object, because no binary log contains them any more. Every new
    /// object names them, until a base copy contains them.
    /// </summary>
    public GtidSet Lost { get => _lost ?? GtidSet.Empty; init => _lost = value; }

    /// <summary>Version 0.2.0 wrote the object, without <see cref="Lost"/>; see <see cref="LogOrder"/>.</summary>
    internal bool MayBeOutOfOrder => _lost is null;

    /// <summary>The cluster's transactions after this object.</summary>
    internal GtidSet After => Before.Union(Holds).Minus(Undone);

    /// <summary>
    /// When the first and the last transaction were committed, by the clock of the leader that committed them; null: there is none.
    /// </summary>
    public DateTimeOffset? First { get; init; }

    public DateTimeOffset? Last { get; init; }

    /// <summary>Everything that the leader had committed by this time of its clock is in this object or an earlier one.</summary>
    public required DateTimeOffset Until { get; init; }

    /// <summary>The MySQL version of the server that wrote the events, such as '8.4.7'.</summary>
    public required string Server { get; init; }

    /// <summary>
    /// The transaction, 'uuid:number', of which this object contains a part; null: it contains whole transactions. Only the object with the
    /// last part has the transaction in <see cref="Holds"/>.
    /// </summary>
    public string? Part { get; init; }

    /// <summary>
    /// The offset of this part within the transaction, in bytes. 0 begins the transaction, perhaps again after an interruption.
    /// </summary>
    public long PartAt { get; init; }

    /// <summary>The leader's <see cref="Replication.DataSettings"/>; null: not recorded.</summary>
    public ImmutableSortedDictionary<string, string>? Settings { get; init; }

    /// <summary>With the zone in which the leader's server ran; null: not recorded.</summary>
    public SettingsRecord? Record { get; init; }

    /// <summary>The objects of this epoch from this number up to the previous one have no DDL; null: not recorded.</summary>
    public long? NoDdlFrom { get; init; }

    /// <summary>The last such statement in this object or an earlier one; null: none is recorded.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public NumberedRows? Numbered { get; init; }

    /// <summary>The full-text tables that the leader has built or renamed since the last object; null: none is recorded.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ImmutableArray<TableStopWords>? StopWords { get; init; }
}
