using System.Text.Json.Serialization;

namespace MySqlHa.Cli;

/// <summary>What a client of the session proxy was told about a write.</summary>
public enum WriteAnswer
{
    Ok,
    Committed,
    RolledBack,
    Closed,
    OtherError,
}

/// <summary>One write: the row <paramref name="Id"/>, and in a transaction also the row with the negative id.</summary>
/// <param name="CommitSent">False: the transaction failed before its COMMIT.</param>
public readonly record struct SessionWrite(
    long Id, bool InTransaction, bool CommitSent, WriteAnswer Answer);

/// <summary>The answers to writes through the session proxy. Scripts read it, so properties may be added but never changed.</summary>
/// <param name="Committed">Error 1180: committed, but the server's answer was lost.</param>
/// <param name="RolledBack">Error 1213.</param>
/// <param name="Closed">The connection was closed, which leaves the outcome open.</param>
/// <param name="OtherErrors">Any other error, or no answer in time.</param>
/// <param name="FailedLogins">Attempts to replace a closed connection that failed.</param>
/// <param name="Wrong">Writes whose rows contradict their answer, exist twice, or are half a transaction.</param>
/// <param name="FirstProblem">The first wrong write, or else the first error other than 1180 and 1213.</param>
public sealed record SessionAnswers(
    int Ok,
    int Committed,
    int RolledBack,
    int Closed,
    int OtherErrors,
    int FailedLogins,
    int Wrong,
    string? FirstProblem)
{
    /// <summary>What the proxy promises after a crash of mysqld.</summary>
    [JsonIgnore]
    public bool Truthful => Wrong + OtherErrors + FailedLogins == 0;

    /// <summary>What it promises in planned work.</summary>
    [JsonIgnore]
    public bool NoErrors => Truthful && Committed + RolledBack + Closed == 0;

    /// <summary>Compares each answer with the ids in the table.</summary>
    public static SessionAnswers Of(
        IReadOnlyCollection<SessionWrite> writes,
        IEnumerable<long> ids,
        int failedLogins,
        string? firstError)
    {
        var rows = ids.CountBy(id => id).ToDictionary();
        var wrong = writes.Where(write => !Agrees(write, Rows(write.Id), Rows(-write.Id))).ToList();
        var problem = wrong is [var first, ..] ? Describe(first) : firstError;
        return new SessionAnswers(
            Count(WriteAnswer.Ok), Count(WriteAnswer.Committed), Count(WriteAnswer.RolledBack),
            Count(WriteAnswer.Closed), Count(WriteAnswer.OtherError),
            failedLogins, wrong.Count, problem);

        string Describe(SessionWrite write)
        {
            var size = write.InTransaction ? "two rows" : "one row";
            return $"write {write.Id} of {size} got the answer {write.Answer}, "
                + $"and the table has {Rows(write.Id) + Rows(-write.Id)}";
        }

        int Rows(long id) => rows.GetValueOrDefault(id);
        int Count(WriteAnswer answer) => writes.Count(write => write.Answer == answer);
    }

    private static bool Agrees(SessionWrite write, int first, int second)
    {
        var isWhole = !write.InTransaction || first == second;
        var mostRows = write.CommitSent ? 1 : 0;
        return isWhole && first <= mostRows && write.Answer switch
        {
            WriteAnswer.Ok or WriteAnswer.Committed => first == 1,
            WriteAnswer.RolledBack => first == 0,
            _ => true,
        };
    }
}
