using MySqlHa.Model;

namespace MySqlHa.Connections;

/// <summary>Why an operation was not begun.</summary>
public enum RefusalReason
{
    /// <summary>Commits still wait for an acknowledgement: the operation would confirm them.</summary>
    SessionsWait,

    /// <summary>A demotion missed its deadline: this mysqld has to be killed.</summary>
    DemotionHangs,

    /// <summary>The server is writable and must not be.</summary>
    Writable,

    /// <summary>The server is read-only and must not be.</summary>
    ReadOnly,

    /// <summary>Received transactions are not applied yet: the operation would delete them.</summary>
    NotApplied,

    /// <summary>The caller's permission ended (its lease or epoch) before the statement was sent.</summary>
    NoLongerAllowed,

    /// <summary>Another agent holds the effects lock of this server.</summary>
    LockLost,

    /// <summary>A variable does not have the value that was set.</summary>
    NotInForce,

    /// <summary>A cluster cannot use the data.</summary>
    Unfit,

    /// <summary>The maximum number is under way already.</summary>
    Busy,

    /// <summary>The applier has to finish a rollback first.</summary>
    RollsBack,
}

/// <summary>A refusal: nothing important was changed. The sentence is the same in the log, the API and on the command line.</summary>
public sealed record ServerRefusal(RefusalReason Reason, string Sentence);

/// <summary>The result of an operation on the server: one of the four below.</summary>
public closed record Outcome<T>
{
    /// <summary>The operation succeeded.</summary>
    public sealed record Done(T Value) : Outcome<T>;

    /// <summary>The agent did not begin the operation.</summary>
    public sealed record Refused(ServerRefusal Refusal) : Outcome<T>;

    /// <summary>The server refused the operation. <paramref name="ErrorNumber"/> is MySQL's.</summary>
    public sealed record Failed(int ErrorNumber, string Sentence) : Outcome<T>;

    /// <summary>There was no answer in time, or the connection broke: it may have happened, or may still happen.</summary>
    public sealed record Unknown(string Sentence) : Outcome<T>;

    /// <summary>The value, or an exception with the sentence if it did not happen. For callers that expect only success.</summary>
    public T OrThrow() => this switch
    {
        Done done => done.Value,
        Refused refused => throw new InvalidOperationException(refused.Refusal.Sentence),
        Failed failed => throw new InvalidOperationException(failed.Sentence),
        Unknown unknown => throw new InvalidOperationException(unknown.Sentence),
    };
}

/// <summary>The value of an operation that returns none.</summary>
public readonly record struct Nothing;

/// <summary>Carries a refusal out of the middle of an operation; it becomes <see cref="Outcome{T}.Refused"/>.</summary>
public class RefusedException(RefusalReason reason, string sentence) : Exception(sentence)
{
    public ServerRefusal Refusal { get; } = new(reason, sentence);
}
