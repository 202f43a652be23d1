namespace MySqlHa.Model;

/// <summary>What a client's command can commit.</summary>
public enum CommandKind
{
    /// <summary>Nothing: a ping, a change of schema, the preparation of a statement, SHOW.</summary>
    Harmless,

    /// <summary>One SELECT. A function in it may write.</summary>
    Read,

    /// <summary>One statement that is part of the open transaction, or else a transaction of its own.</summary>
    Write,

    /// <summary>One statement that first commits the open transaction: DDL, BEGIN, SET autocommit.</summary>
    ImplicitCommit,
    Commit,
    Rollback,

    /// <summary>Any number of transactions: CALL, several statements, and whatever is not recognised.</summary>
    Compound,
}

/// <summary>What a session proxy does about a command whose server was lost.</summary>
public enum LostVerdict
{
    /// <summary>Nothing was committed. Outside a transaction the command is sent again; a lost transaction gets error 1213.</summary>
    Undone,

    /// <summary>The COMMIT gets its OK.</summary>
    Confirm,

    /// <summary>The statement was committed, but its answer is lost: error 1180.</summary>
    CommittedWithoutAnswer,
    Close,
}

/// <summary>R19, on the proxy's side. Only tests switch a rule off.</summary>
public sealed record LostCommand
{
    public static readonly LostCommand Rules = new();

    /// <summary>MySQL reports no GTID with an error, although a procedure or an implicit commit may have committed before it.</summary>
    public bool ReadMarkAfterUnreportedCommits { get; internal init; } = true;

    /// <summary>A commit in the log does not show that a command with several commits has ended.</summary>
    public bool ClosePartlyDone { get; internal init; } = true;

    public static bool MayCommit(CommandKind kind, bool inTransaction) => kind switch
    {
        CommandKind.Harmless or CommandKind.Rollback => false,
        CommandKind.Read or CommandKind.Write => !inTransaction,
        _ => true,
    };

    /// <summary>Whether the mark has to be read from the server after this command.</summary>
    public bool OutdatesMark(CommandKind kind, bool inTransaction, bool failed) =>
        ReadMarkAfterUnreportedCommits && failed && MayCommit(kind, inTransaction);

    /// <param name="markIsCurrent">The mark includes all earlier commits of this session.</param>
    public LostVerdict Judge(CommandKind kind, bool inTransaction, bool markIsCurrent, CommitOutcome outcome) => outcome switch
    {
        CommitOutcome.NotCommitted => LostVerdict.Undone,
        CommitOutcome.Committed when markIsCurrent => kind switch
        {
            CommandKind.Commit => LostVerdict.Confirm,
            _ when ClosePartlyDone && (kind == CommandKind.Compound || inTransaction) => LostVerdict.Close,
            _ => LostVerdict.CommittedWithoutAnswer,
        },
        _ => LostVerdict.Close,
    };
}
