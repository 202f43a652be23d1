using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Backups;

public enum RestoreStep
{
    /// <summary>The base copy's files are fetched; counted in bytes.</summary>
    Fetch,

    /// <summary>The log is applied; counted in transactions.</summary>
    Replay,

    /// <summary>One schema is copied into a running cluster; counted in bytes, approximately.</summary>
    Load,

    /// <summary>The former cluster's state is removed, and the server shuts down.</summary>
    Finish,
}

/// <summary>The progress of a step. <paramref name="Total"/> is 0 if there is nothing to count.</summary>
public sealed record RestoreProgress(RestoreStep Step, long Done, long Total)
{
    /// <summary>The DDL that is being applied, without its values: "ALTER TABLE shop.orders"; null: none.</summary>
    public string? Statement { get; init; }

    /// <summary>The step for people, the same in commands, in the status and on the page.</summary>
    public string Phase => Step switch
    {
        RestoreStep.Fetch => "fetching the base copy",
        RestoreStep.Replay => "replaying the log",
        RestoreStep.Load => "copying into the cluster",
        _ => "removing the former cluster's accounts, and closing the data",
    };

    public override string ToString()
    {
        var share = Total > 0 ? FormattableString.Invariant($", {Done * 100 / Total} %") : "";
        return Statement is null ? Phase + share : $"{Phase}{share}, in {Statement}";
    }
}

/// <summary>A restore failed after it had begun. The message is one sentence for the operator.</summary>
public sealed class RestoreFailedException(string sentence, Exception? inner = null)
    : Exception(sentence, inner)
{
    /// <summary>Transactions that should have been restored, and were not.</summary>
    public GtidSet Missing { get; init; } = GtidSet.Empty;

    /// <summary>Not everything was removed; the message says what is there.</summary>
    public bool LeftSomething { get; init; }

    /// <summary>A server did not answer, which says nothing about the backups.</summary>
    public bool IsPassing { get; init; }

    internal static T Of<T>(Outcome<T> outcome) => outcome switch
    {
        Outcome<T>.Done done => done.Value,
        Outcome<T>.Refused refused => throw new RestoreFailedException(refused.Refusal.Sentence),
        Outcome<T>.Failed failed => throw new RestoreFailedException(
            $"MySQL refused a step of the restore: {failed.Sentence}"),
        Outcome<T>.Unknown unknown => throw new RestoreFailedException(
            $"the restore's own mysqld does not answer: {unknown.Sentence}")
        {
            IsPassing = true,
        },
    };
}
