using System.Net.Sockets;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>
/// Why mysqld did not start, in one sentence: from the system's refusal, the directory's state or the last lines of its log.
/// </summary>
internal static class StartFailure
{
    private const int NoSpace = 28;

    private const string AppArmor = "If AppArmor confines this mysqld, allow the node's data folder in "
        + "/etc/apparmor.d/local/usr.sbin.mysqld, or name another mysqld.";

    public static SupervisionException FromState(DataDirectoryState state, MysqldOptions options) => state switch
    {
        DataDirectoryState.ForeignData => new SupervisionException(
            SupervisionError.ForeignData,
            $"'{options.DataDirectory}' holds data that this agent did not make; it is left alone."
            + " Name an empty directory, or adopt the data explicitly."),
        _ => new SupervisionException(
            SupervisionError.NotInitialised,
            $"The data directory '{options.DataDirectory}' cannot be used: it is {Describe(state)}."),
    };

    public static SupervisionException FromPort(SocketException e, MysqldOptions options) => e.SocketErrorCode switch
    {
        SocketError.AddressAlreadyInUse => new SupervisionException(
            SupervisionError.PortTaken,
            $"{options.Host}:{options.Port} is taken: another program listens there. Stop it, or choose another port.", e),
        SocketError.AddressNotAvailable => new SupervisionException(
            SupervisionError.PortTaken, $"{options.Host} is not an address of this machine: choose one that mysqld can listen on.", e),
        SocketError.AccessDenied => new SupervisionException(
            SupervisionError.Permissions, $"This user may not listen on {options.Host}:{options.Port}.", e),
        _ => new SupervisionException(SupervisionError.PortTaken, $"Nothing can listen on {options.Host}:{options.Port}: {e.Message}.", e),
    };

    public static SupervisionException FromSystem(Exception e, MysqldOptions options) =>
        (e.HResult & 0xffff) == NoSpace
            ? new SupervisionException(SupervisionError.DiskFull, $"The disk is full: {e.Message}", e)
            : new SupervisionException(
                SupervisionError.Permissions, $"'{options.RunDirectory}' or '{options.ErrorLog}' cannot be written: {e.Message}", e);

    public static SupervisionException FromExit(ExitReport exit, MysqldErrorLog log, MysqldOptions options)
    {
        // The first error is the cause, and the last one its consequence.
        var errors = log.LastErrors(20);
        var all = string.Join(" | ", errors);
        IReadOnlyList<string> lines = errors.Count > 3 ? [.. errors.Take(2), errors[^1]] : errors.Count > 0 ? errors : log.LastLines(3);
        var quoted = lines.Count > 0 ? Quoted.Of(string.Join(" | ", lines)) : "nothing";
        var end = exit.Signal is { } signal ? $"signal {signal}" : $"code {exit.ExitCode}";
        bool Says(params string[] words) => words.Any(w => all.Contains(w, StringComparison.OrdinalIgnoreCase));

        var isDenied = Says("Permission denied", "errno: 13", "error number 13", "Failed to open required defaults file");
        return true switch
        {
            _ when Says("running on port: ") && !Says($"running on port: {options.Port} ") =>
                new(SupervisionError.AdminPortTaken,
                    $"Another program took mysqld's administrative port during the start. Start it again. Its log says: {quoted}"),
            _ when Says("MY-010262", "MY-010257", "Do you already have another mysqld server running on port", "Bind on TCP/IP port") =>
                new(SupervisionError.PortTaken,
                    $"{options.Host}:{options.Port} is taken: mysqld could not listen there. Its log says: {quoted}"),
            _ when Says("Unable to lock ./", "is using unix socket file", "another mysqld process is already using the same InnoDB") =>
                new(SupervisionError.DataInUse,
                    $"The data directory '{options.DataDirectory}' is in use by another mysqld. The log says: {quoted}"),
            _ when Says("No space left", "errno: 28", "OS errno 28", "error number 28", "disk is full") =>
                new(SupervisionError.DiskFull, $"mysqld could not start because the disk is full. Its log says: {quoted}"),
            _ when isDenied && options.Confinement is not null =>
                new(SupervisionError.Permissions,
                    $"mysqld may not use a file: check its owner, or try {Confinement.Variable}=no. {AppArmor} Its log says: {quoted}"),
            _ when isDenied =>
                new(SupervisionError.Permissions,
                    $"mysqld may not use its files under '{options.DataDirectory}': check their owner. {AppArmor} Its log says: {quoted}"),
            _ => new(SupervisionError.ExitedDuringStart,
                $"mysqld ended with {end} before it answered. Its log says: {quoted}"),
        };
    }

    private static string Describe(DataDirectoryState state) => state switch
    {
        DataDirectoryState.Missing => "missing",
        DataDirectoryState.Empty => "empty",
        DataDirectoryState.HalfInitialised => "incomplete (an initialisation or a clone was interrupted)",
        _ => state.ToString(),
    };
}
