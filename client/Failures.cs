using System.Net.Sockets;
using System.Security.Authentication;
using MySqlConnector;

namespace MySqlHa.Client;

/// <summary>Classifies MySqlConnector errors by the outcome of the transaction.</summary>
internal static class Failures
{
    /// <summary>Whether the transaction was rolled back and may succeed on a retry.</summary>
    /// <param name="error">An error from any operation but a commit.</param>
    public static bool IsTransient(Exception error) => error switch
    {
        CommitUnknownException => false,
        MySqlException { InnerException: AuthenticationException } => false, // a certificate that is not the cluster's
        MySqlException { IsTransient: true } => true,
        MySqlException { ErrorCode: MySqlErrorCode.ServerShutdown } => true, // also what a proxy answers while there is no leader
        MySqlException refused when IsReadOnlyServer(refused) => true,
        _ => IsLostConnection(error) || (error.InnerException is { } inner && IsTransient(inner)),
    };

    /// <summary>Whether the transaction may have been committed although its commit ended with this error.</summary>
    public static bool MayBeCommitted(Exception error) => error switch
    {
        // Only these errors confirm a rollback. After any other error, the outcome is unknown.
        MySqlException { ErrorCode: MySqlErrorCode.LockDeadlock } => false,
        MySqlException refused => !IsReadOnlyServer(refused),
        _ => !IsNotSent(error),
    };

    /// <summary>The connection was lost, or the command timed out, after a statement was sent.</summary>
    public static bool IsUnanswered(Exception error) =>
        error is IOException or SocketException or MySqlException { ErrorCode: MySqlErrorCode.CommandTimeoutExpired }
            || (error.InnerException is { } inner && IsUnanswered(inner));

    /// <summary>
    /// A write reached a follower, or a leader that was about to hand over. Errors from other server options are permanent.
    /// </summary>
    private static bool IsReadOnlyServer(MySqlException error) =>
        error.ErrorCode == MySqlErrorCode.OptionPreventsStatement && error.Message.Contains("read-only", StringComparison.Ordinal);

    private static bool IsLostConnection(Exception error) => error is IOException or SocketException || IsNotSent(error);

    /// <summary>The driver knew already that the connection was lost, and sent nothing.</summary>
    private static bool IsNotSent(Exception error) =>
        error is InvalidOperationException { Source: "MySqlConnector" }
            && (error.Message.EndsWith("current state is Broken", StringComparison.Ordinal)
                || error.Message.StartsWith("ServerSession is not connected", StringComparison.Ordinal));
}
