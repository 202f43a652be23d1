using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>A server keeps every received or executed transaction until it is deliberately discarded.</summary>
internal sealed partial class Checkers
{
    private readonly Dictionary<SimNode, (GtidSet Executed, GtidSet Received)> _held = [];

    /// <summary>
    /// The node may now lose transactions: its data is recreated, its relay log is dropped on purpose, or its host lost power.
    /// </summary>
    public void AllowLoss(SimNode node) => _held.Remove(node);

    /// <summary>
    /// A cut tail must be archived (I5). The engine has to undo it, so it must not be committed there, as far as the agent could know. (If
    /// somebody disables semi-sync manually, the agent finds out only after the start.)
    /// </summary>
    public void Cutting(SimNode node, IReadOnlyList<Transaction> tail)
    {
        var silent = tail.FirstOrDefault(t => !_archived.Contains(t.Gtid));
        if (silent is not null)
        {
            Fail("NothingSilent", $"n{node.Number} cuts {silent.Gtid} without an archive");
        }

        var committed = node.Mysqld.UnnoticedSemiSyncOff ? null : tail.FirstOrDefault(node.Mysqld.IsCommitted);
        if (committed is not null)
        {
            Fail("NothingCommittedIsCut", $"n{node.Number} cuts {committed.Gtid}, which its engine had committed");
        }
    }

    /// <summary>Checked whenever the executed or the received set changes.</summary>
    public void KeepsWhatItHolds(SimNode node)
    {
        var (executed, received) = (node.Mysqld.Executed, node.Mysqld.Received);
        if (_held.TryGetValue(node, out var before))
        {
            if (ReferenceEquals(before.Executed, executed) && ReferenceEquals(before.Received, received))
            {
                return;
            }

            if (before.Executed.Union(before.Received).Minus(executed.Union(received)) is { IsEmpty: false } lost)
            {
                Fail("KeepsWhatItHolds", $"n{node.Number} unexpectedly lost {lost}");
            }
        }

        _held[node] = (executed, received);
    }

    /// <summary>The node that an operator has chosen to lead without the rows that it lacks; null: none.</summary>
    public SimNode? LossAcceptedOn { get; set; }

    private void ForgetAcceptedLoss(SimNode leader)
    {
        var mayLackRows = world.Region?.Copies.NoteLeader(leader) == true || leader == LossAcceptedOn;
        foreach (var row in mayLackRows ? _acknowledged.Keys.Union(_readable.Keys).Except(leader.Mysqld.Rows).ToList() : [])
        {
            _ = _acknowledged.Remove(row);
            _ = _readable.Remove(row);
        }
    }
}
