using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>The program that a node has to run as its mysqld.</summary>
/// <param name="Number">The revision of the upgrade that ordered it.</param>
/// <param name="Path">Null: the one that the node's configuration names.</param>
public sealed record ProgramOrder(long Number, string? Path, string Version);

/// <summary>R22: the last upgrade of MySQL, under way or ended. Its next step follows from this record and the reports alone.</summary>
public sealed record UpgradeRecord
{
    /// <summary>Grows by one with each change, also from one upgrade to the next.</summary>
    public required long Revision { get; init; }

    /// <summary>When it began, in Unix milliseconds by the controller's wall clock.</summary>
    public required long At { get; init; }

    /// <summary>The revision that the last request of an operator made.</summary>
    public required long Asked { get; init; }

    public required UpgradePhase Phase { get; init; }

    /// <summary>The leader's program when it began.</summary>
    public required ProgramOrder From { get; init; }

    /// <summary>Its version is empty until the nodes have checked it.</summary>
    public required ProgramOrder To { get; init; }

    public bool OnlyChecks { get; init; }

    /// <summary>See <see cref="UpgradeView.Rehearser"/>.</summary>
    public NodeId? Rehearser { get; init; }

    /// <summary>The last order to each node, also from earlier upgrades.</summary>
    public required ImmutableSortedDictionary<NodeId, ProgramOrder> Orders { get; init; }

    public ImmutableArray<string> Obstacles { get => field.IsDefault ? [] : field; init; }

    public ImmutableArray<string> Notes { get => field.IsDefault ? [] : field; init; }

    public bool ChangesNodes() =>
        Phase is UpgradePhase.Rolling or UpgradePhase.Finishing or UpgradePhase.Returning;

    public bool IsOpen() => ChangesNodes() || Phase is UpgradePhase.Checking or UpgradePhase.Kept;

    public bool ChangesSeries() => MysqlVersions.CompareSeries(From.Version, To.Version) != 0;

    public SetUpgrade Next(string text) => new(this with { Revision = Revision + 1 }, text);
}

/// <summary>The next state of an upgrade. It is ignored unless it follows the current revision.</summary>
/// <param name="Text">The text of the event about it.</param>
public sealed record SetUpgrade(UpgradeRecord Next, string Text) : ClusterCommand;
