using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>What an operator has to know about a plan.</summary>
internal sealed class PlanNotes(Archive archive, LogSets sets)
{
    public IEnumerable<string> Of(RestorePoint point, StoredCopy copy, List<NumberedRows> numberings)
    {
        foreach (var numbered in numberings)
        {
            yield return $"the log has an ALTER TABLE that numbers the rows of {numbered.Table}"
                + $" ({numbered.Transaction}). They may get other ids than in the cluster, so that table needs --accept-new-ids,"
                + " or a moment after the next base copy";
        }

        var last = archive.Log.Length - 1;
        if (archive.Log.IsEmpty)
        {
            yield return "there is no archived log: only what the base copy holds can be restored";
        }
        else if (point is RestorePoint.Latest && !sets.After(last).Contains(copy.Copy.Transactions))
        {
            var end = RestorePoint.TextOf(archive.Log[last].Head.Until);
            yield return $"the archived log ends at {end}, before this base copy:"
                + " transactions after the copy are lost";
        }

        var undone = sets.Undone(last);
        if (point is RestorePoint.AtTransaction one && undone.Contains(one.Source, one.Number))
        {
            yield return $"the cluster discarded {one.Source}:{one.Number} later,"
                + " when a leader was appointed with --accept-data-loss";
        }

        foreach (var fault in new ArchiveFaults(archive).All().Take(20))
        {
            yield return fault;
        }
    }
}
