namespace MySqlHa.Backups;

/// <summary>Nothing repeats a base copy that an operator has asked for. So its failure is a problem until there is a newer copy.</summary>
internal sealed class RequestedCopy(BackupConditions conditions)
{
    private const string Part = "copy-requested";

    private DateTimeOffset? _failedAt;

    public void NoteFailure(string why)
    {
        _failedAt = DateTimeOffset.UtcNow;
        conditions.SetProblem(Part, $"{why}; repeat 'mysqlha backup now'");
    }

    /// <param name="made">The time of the newest copy; null: none is known.</param>
    public void NoteCopy(DateTimeOffset? made)
    {
        if (made > _failedAt)
        {
            _failedAt = null;
            conditions.SetProblem(Part, "");
        }
    }
}
