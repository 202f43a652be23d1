namespace MySqlHa.Backups;

/// <summary>Why no copy was made, as a code for programs.</summary>
internal enum CopyProblem
{
    /// <summary>The data contains something that cannot be copied. An operator has to change that.</summary>
    Unfit,

    /// <summary>A page of this node's data is broken: another node has to make the copy, and this one needs new data.</summary>
    BrokenPage,

    /// <summary>The disk has too little free space, or the machine too little memory.</summary>
    NoRoom,

    /// <summary>
    /// The copy contains transactions that may not be acknowledged, or lacks some that it needs. A later copy may succeed.
    /// </summary>
    WrongTransactions,

    /// <summary>mysqld refused a step, or ended.</summary>
    Server,

    /// <summary>The folder for the files is in use.</summary>
    Occupied,
}

/// <summary>The message is one sentence for the operator, and says what to do.</summary>
internal sealed class CopyException(CopyProblem problem, string sentence, Exception? inner = null)
    : Exception(sentence, inner)
{
    public CopyProblem Problem { get; } = problem;
}
