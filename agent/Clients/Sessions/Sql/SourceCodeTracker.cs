using MySqlHa.Model;

namespace MySqlHa.Sessions;

/// <summary>Tells whether stored code may have come and gone on a link's source, whose binary log no agent follows.</summary>
internal sealed class SourceCodeTracker
{
    /// <summary>MySQL counts a statement when it begins, and a CREATE may then wait for a lock.</summary>
    private static readonly TimeSpan CreationLasts = TimeSpan.FromMinutes(1);

    private CodeStatements? _counted;
    private Instant? _createdAt;

    public bool HasCounts => _counted is not null;

    /// <summary>Like <see cref="AgentMessage.PassedCode"/>, for the time since the last call.</summary>
    /// <param name="counts">Null: the index is of the cluster.</param>
    public SqlTraits? Passed(CodeStatements? counts, Instant now)
    {
        var before = _counted;
        _counted = counts;
        if (before is null || counts is null)
        {
            return null;
        }

        if (counts.Creating != before.Creating)
        {
            _createdAt = now;
        }

        return counts.Removing != before.Removing && now - _createdAt < CreationLasts ? SqlTraits.OfUnknownCode : null;
    }
}
