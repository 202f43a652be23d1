using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>
/// Tells at which DDL of a batch the applier stands. The server cannot be asked: its lists of sessions do not show the statement of a
/// worker that has applied nothing before.
/// </summary>
internal sealed class ReplayedDdl
{
    private readonly List<Step> _steps = [];
    private (string Source, long Number)? _last;

    /// <summary>Is given each transaction of the batch, in its order.</summary>
    /// <param name="statement">Null: it is no DDL about tables.</param>
    public void Add(string source, long number, string? statement = null)
    {
        if (statement is not null)
        {
            _steps.Add(new Step(_last, source, number, statement));
        }

        _last = (source, number);
    }

    /// <summary>The DDL without its values, like "ALTER TABLE shop.orders"; null: the next transaction is something else.</summary>
    public string? After(GtidSet executed)
    {
        if (_steps.Find(step => !executed.Contains(step.Source, step.Number)) is not { } next)
        {
            return null;
        }

        var isReached = next.Previous is not var (source, number) || executed.Contains(source, number);
        return isReached ? next.Statement : null;
    }

    private sealed record Step((string Source, long Number)? Previous, string Source, long Number, string Statement);
}
