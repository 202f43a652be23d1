using MySqlHa.Backups;

namespace MySqlHa.Cli;

/// <summary>Describes what a restore will do.</summary>
internal static class RestorePlanText
{
    public static void Write(RestorePlan plan, BackupVault vault, TextWriter output)
    {
        var copy = plan.Copy;
        output.WriteLine($"from:     {vault.Place}");
        output.WriteLine(
            $"copy:     {copy.Id} of {copy.Copy.Node}, MySQL {copy.Copy.Server}, "
            + $"{Size(plan.CopyBytes)}");
        output.WriteLine(FormattableString.Invariant(
            $"log:      {plan.Replayed.Count:N0} transactions in {plan.LogObjects:N0} objects, {Size(plan.LogBytes)}"));
        output.WriteLine($"needs:    MySQL {plan.NewestServer.ToString(2)} or newer");
        output.WriteLine($"up to:    {plan.Last?.ToString() ?? "the end of the base copy"}");
        var later = plan.ArchiveEnds is null ? "all after the base copy" : "nothing";
        var leftOut = plan.Next is { } next ? $"{next}, and all after it" : later;
        output.WriteLine($"left out: {leftOut}");
        if (plan.ArchiveEnds is { } ends)
        {
            output.WriteLine($"archive:  complete up to {RestorePoint.TextOf(ends)}");
        }

        var growth = plan.Log.IsEmpty ? "" : ", and what the log adds to the data";
        output.WriteLine($"room:     {Size(plan.NeededBytes)}{growth}");
        foreach (var note in plan.Notes)
        {
            output.WriteLine($"note:     {note}");
        }
    }

    public static string Size(long bytes) => bytes >= 10L << 30
        ? FormattableString.Invariant($"{bytes / (double)(1L << 30):N1} GiB")
        : FormattableString.Invariant($"{Math.Ceiling(bytes / 1048576.0):N0} MiB");
}
