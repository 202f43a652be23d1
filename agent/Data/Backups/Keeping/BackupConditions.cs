using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>
/// Collects what this node knows about the cluster's backups. The parts that handle backups report here from any thread, and the core gets
/// each change.
/// </summary>
internal sealed class BackupConditions(IBackupNode node)
{
    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, string> _problems = [];
    private (string Problem, string Gap, BackupsStatus? Status) _reported = ("", "", null);

    /// <summary>Sets the problem of one part of the backups; empty: none.</summary>
    public void SetProblem(string part, string problem)
    {
        lock (_gate)
        {
            _problems[part] = problem;
            var all = string.Join("; ", _problems.Values.Where(one => one.Length > 0));
            Report(_reported with { Problem = all });
        }
    }

    /// <summary>Sets the description of the transactions that are in no backup; empty: none.</summary>
    public void SetGap(string gap)
    {
        lock (_gate)
        {
            Report(_reported with { Gap = gap });
        }
    }

    /// <summary>Updates the status of the backups.</summary>
    public void Update(Func<BackupsStatus, BackupsStatus> change)
    {
        lock (_gate)
        {
            Report(_reported with { Status = change(_reported.Status ?? new BackupsStatus()) });
        }
    }

    private void Report((string Problem, string Gap, BackupsStatus? Status) noted)
    {
        if (noted != _reported)
        {
            _reported = noted;
            node.ReportConditions(noted.Problem, noted.Gap, noted.Status);
        }
    }
}
