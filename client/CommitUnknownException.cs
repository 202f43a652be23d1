using System.Data.Common;

namespace MySqlHa.Client;

/// <summary>
/// The connection was lost after a commit was sent and before it was answered, so the transaction may have been committed or not.
/// </summary>
/// <remarks>
/// Retrying the transaction without checking the data may write twice. <see cref="MySqlHaDataSource"/> does this check if the caller
/// supplies a callback for it.
/// </remarks>
public sealed class CommitUnknownException : DbException
{
    private const string Text = "The connection was lost before the commit was answered: the transaction may have been committed or not.";

    /// <summary>Creates the exception.</summary>
    public CommitUnknownException()
        : base(Text)
    {
    }

    /// <summary>Creates the exception with a custom message.</summary>
    public CommitUnknownException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception with a custom message and its cause.</summary>
    public CommitUnknownException(string message, Exception innerException)
        : base(message, innerException)
    {
    }

    /// <summary>Creates the exception.</summary>
    /// <param name="cause">How the connection was lost.</param>
    public CommitUnknownException(Exception cause)
        : base(Text, cause)
    {
    }

    /// <summary>False: retrying without checking the data may write twice.</summary>
    public override bool IsTransient => false;
}
