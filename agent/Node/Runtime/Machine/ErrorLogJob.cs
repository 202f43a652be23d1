using MySqlHa.Connections;
using MySqlHa.Linux;

namespace MySqlHa.Runtime;

/// <summary>
/// Rotates mysqld's error log, and keeps one earlier file with the suffix .1. mysqld never closes its log, and without a majority it grows
/// by a line each second.
/// </summary>
internal static class ErrorLogJob
{
    private const long Longest = 32 << 20;
    private static readonly TimeSpan Every = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan ReopenTimeout = TimeSpan.FromSeconds(30);

    public static BackgroundJob Define(string path, MysqldHost host) =>
        new("error-log", "rotate mysqld's log", () => Every, () => Rotate(path, Longest, () => Reopen(host)));

    internal static void Rotate(string path, long longest, Action reopen)
    {
        var log = new FileInfo(path);
        if (log.Exists)
        {
            if (log.Length < longest)
            {
                return;
            }

            log.MoveTo($"{path}.1", overwrite: true);
        }

        reopen(); // also if an earlier check moved the file, and mysqld did not answer
    }

    private static void Reopen(MysqldHost host)
    {
        if (host.Server is { } server)
        {
            _ = server.ReopenErrorLogAsync(ServerCalls.Within(ReopenTimeout, host.Life));
        }
    }
}
