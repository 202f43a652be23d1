namespace MySqlHa.Model;

/// <summary>What InnoDB does for a transaction of the binary log.</summary>
public enum CommitKind
{
    /// <summary>
    /// Nothing that is ordered with its commits: an empty transaction, FLUSH, ANALYZE, OPTIMIZE, or DDL that changed nothing. InnoDB may
    /// lack its GTID although it has run, or have it before those of earlier transactions.
    /// </summary>
    Unordered,

    /// <summary>A commit with rows.</summary>
    Rows,

    /// <summary>A commit without rows, such as atomic DDL.</summary>
    Definition,

    XaPrepare,
    XaCommit,
    XaRollback,
}

/// <summary>A complete transaction of a binary log.</summary>
/// <param name="Branch">The XA transaction that it prepares or ends; null: none.</param>
public sealed record LoggedCommit(string Source, long Number, CommitKind Kind, string? Branch = null)
{
    public string File { get; init; } = "";

    /// <summary>Where it begins and ends in its file, in bytes.</summary>
    public long Start { get; init; }

    public long End { get; init; }
}

/// <summary>
/// R24: what InnoDB lacks of the binary log after a power loss with one flush. The anchor is the last transaction that InnoDB commits
/// in order and has. Everything after it is replayed, and nothing before it.
/// </summary>
/// <param name="Replayed">The transactions after the anchor.</param>
/// <param name="Branches">The last statement of each XA transaction, up to the anchor.</param>
/// <param name="Hole">A transaction with rows before the anchor that InnoDB lacks, so that no replay is right; null: none.</param>
public sealed record ReplayPlan(
    IReadOnlyList<LoggedCommit> Replayed, IReadOnlyDictionary<string, LoggedCommit> Branches, LoggedCommit? Hole)
{
    /// <param name="inEngine">The gtid_executed of a server that was started without its binary log.</param>
    public static ReplayPlan For(IEnumerable<LoggedCommit> log, GtidSet inEngine)
    {
        var sinceAnchor = new List<LoggedCommit>();
        var branches = new Dictionary<string, LoggedCommit>(StringComparer.OrdinalIgnoreCase);
        LoggedCommit? hole = null;
        foreach (var commit in log)
        {
            var isAnchor = commit.Kind != CommitKind.Unordered && inEngine.Contains(commit.Source, commit.Number);
            if (!isAnchor)
            {
                sinceAnchor.Add(commit);
                continue;
            }

            hole ??= sinceAnchor.Find(passed => passed.Kind == CommitKind.Rows);
            foreach (var statement in sinceAnchor.Append(commit).Where(passed => passed.Branch is not null))
            {
                branches[statement.Branch!] = statement;
            }

            sinceAnchor.Clear();
        }

        return new ReplayPlan(sinceAnchor, branches, hole);
    }

    /// <summary>
    /// The XA statements to repeat before the replay, so that exactly those transactions are prepared that the log has so at the anchor.
    /// InnoDB can have the GTID of a statement without its effect. A transaction that is prepared again held its locks until the anchor,
    /// so no commit in between depends on its rows.
    /// </summary>
    /// <param name="earlier">The XA statements before this plan's logs, newest first.</param>
    /// <param name="isPrepared">Whether InnoDB has a branch as prepared.</param>
    public List<LoggedCommit> Unsettled(IEnumerable<LoggedCommit> earlier, Func<string, bool> isPrepared, GtidSet inEngine)
    {
        var ends = new List<LoggedCommit>();
        var lost = new List<LoggedCommit>();
        foreach (var branch in Branches.Values.Concat(earlier).GroupBy(statement => statement.Branch!, StringComparer.OrdinalIgnoreCase))
        {
            var last = branch.First();
            var isEnded = last.Kind != CommitKind.XaPrepare;
            var isOvertaken = isEnded && !Branches.ContainsKey(branch.Key) && !inEngine.Contains(last.Source, last.Number);
            switch (isPrepared(branch.Key))
            {
                case true when isEnded:
                    ends.Add(last);
                    break;
                case false when !isEnded:
                    lost.Add(last);
                    break;
                case false when isOvertaken && branch.ElementAtOrDefault(1) is { Kind: CommitKind.XaPrepare } prepare:
                    lost.InsertRange(0, [prepare, last]);
                    break;
            }
        }

        return [.. ends, .. lost];
    }
}
