using MySqlHa.Model;
using static System.FormattableString;

namespace MySqlHa.Backups;

/// <summary>What operators read about a proof.</summary>
internal static class ProofText
{
    public static ProofView View(ProofRecord proof) => new(
        proof.Holds,
        proof.Node,
        proof.Moment,
        proof.Begun,
        proof.Ended,
        proof.Compared,
        proof.Bytes,
        proof.BytesCompared,
        [.. proof.NotCompared.Select(table => $"{table.Table}: {table.Why}")],
        proof.Differences,
        IsDisproved(proof) ? proof.Problem : Why(proof));

    public static bool IsDisproved(ProofRecord proof) =>
        proof.Problem.Length > 0 || !proof.Differences.IsEmpty;

    /// <summary>Why the proof does not hold; empty: it does.</summary>
    public static string Why(ProofRecord proof)
    {
        if (proof.Problem.Length > 0)
        {
            return proof.Problem;
        }

        if (!proof.Differences.IsEmpty)
        {
            return string.Join("; ", proof.Differences.Take(3));
        }

        if (proof.Damaged is not null)
        {
            return $"the base copy {proof.Damaged} is damaged, so the older {proof.Copy} had to be used;"
                + " 'mysqlha backup now' makes a new one";
        }

        if (proof.ComparedNothing)
        {
            var (table, why) = proof.NotCompared[0];
            return $"no table could be compared ({table}: {why})";
        }

        return "";
    }

    public static string Failure(ProofRecord proof)
    {
        if (proof is { Primary: not null, Differences.IsEmpty: false })
        {
            return $"the standby differs from the primary's backups: {Why(proof)};"
                + " run 'mysqlha standby recopy'";
        }

        var what = IsDisproved(proof) ? "do not restore what the cluster held" : "are not proved";
        return $"the backups {what}: {Why(proof)}";
    }

    public static string Compared(ProofRecord proof)
    {
        if (proof.Compared == 0)
        {
            return "it has no tables yet";
        }

        var skipped = proof.NotCompared.Length;
        return Invariant($"{proof.Compared} tables with {proof.BytesCompared >> 20} MiB are equal")
            + Invariant($" ({proof.Percent} % of the data)")
            + (skipped == 0 ? "" : $", {skipped} were not compared");
    }

    /// <summary>The entry in the cluster's history.</summary>
    public static Reason Event(ProofRecord proof, string node)
    {
        var restored = proof.Primary is null ? "the newest backup" : $"the primary's backup {proof.Copy}";
        return proof.Holds
            ? new Reason(EventCodes.BackupProved, $"{restored} was restored on {node}, and matches the cluster: {Compared(proof)}")
            : new Reason(EventCodes.Backups, $"the restore test on {node} has failed: {Failure(proof)}");
    }

    public static string Of(ProofProgress progress)
    {
        var what = progress.Step switch
        {
            ProofStep.Read => "comparing backups: reading this node's tables",
            ProofStep.Restore => $"comparing backups: {progress.Restore}",
            _ => "comparing backups: reading the restored tables",
        };
        return progress.Total > 0
            ? Invariant($"{what}, {progress.Done * 100 / progress.Total} %")
            : what;
    }
}
