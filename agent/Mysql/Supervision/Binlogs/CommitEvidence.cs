using System.Buffers.Binary;
using MySqlHa.Binlogs;

namespace MySqlHa.Supervision;

/// <summary>
/// R19: finds the connection that committed a transaction. Only its first server logs that, so a follower has it only in relay logs, which
/// MySQL deletes within a second. The newest are therefore kept open. Thread-safe.
/// </summary>
public sealed class CommitEvidence(string dataDirectory) : IDisposable
{
    private const int MostFiles = 16;
    private const long MostBytes = 64 << 20;
    private const int MostTransactions = 200_000;
    private const int OwnLogs = 4;
    private readonly Lock _lock = new();
    private readonly List<FileStream> _kept = [];
    private DateTime _changed;

    /// <summary>Opens new relay logs, and gives the oldest up.</summary>
    /// <param name="always">Otherwise nothing is done if the directory seems unchanged.</param>
    public void Keep(bool always)
    {
        lock (_lock)
        {
            try
            {
                var before = _changed;
                _changed = Directory.GetLastWriteTimeUtc(dataDirectory);
                if (!always && before == _changed)
                {
                    return;
                }

                // Names begin again after a change of source, so a file is known only until it is deleted.
                var known = _kept.Where(f => !IsDeleted(f)).Select(f => f.Name).ToList();
                foreach (var path in BinlogArchive.LogFiles(dataDirectory, "relay").TakeLast(MostFiles).Select(Path.GetFullPath)
                    .Except(known))
                {
                    _kept.Add(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0));
                }
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                _changed = default; // mysqld has just deleted one
            }

            while (_kept.Count > MostFiles || _kept.Where(IsDeleted).Sum(f => f.Length) > MostBytes)
            {
                _kept[0].Dispose();
                _kept.RemoveAt(0);
            }
        }
    }

    /// <summary>Returns the connections by the numbers of one server's transactions, as far as the logs have them.</summary>
    /// <param name="last">The newest number of interest.</param>
    /// <param name="isOwn">This node's own server has committed them.</param>
    public Dictionary<long, uint> Read(string serverUuid, long last, bool isOwn)
    {
        var found = new Dictionary<long, uint>();
        lock (_lock)
        {
            Keep(always: true);
            foreach (var path in isOwn ? BinlogArchive.LogFiles(dataDirectory, "binlog").TakeLast(OwnLogs).Reverse() : _kept.Select(PathOf))
            {
                using var log = found.Count < MostTransactions ? BinlogReader.Open(path) : null;
                while (log?.Next() == true)
                {
                    if (WantedNumber(log) is not { } number)
                    {
                        continue;
                    }

                    // The event after the GTID is BEGIN or the statement itself, and begins with the connection's id.
                    var isStatement = log.Next() && log.Type == BinlogEvent.Query;
                    if (isStatement && log.Body(sizeof(uint)) is { Length: sizeof(uint) } id)
                    {
                        found[number] = BinaryPrimitives.ReadUInt32LittleEndian(id);
                    }
                }
            }
        }

        return found;

        long? WantedNumber(BinlogReader log)
        {
            if (log.Type != BinlogEvent.Gtid || BinlogGtids.Read(log) is not var (source, number))
            {
                return null;
            }

            var isWanted = source == serverUuid && number <= last && number > last - MostTransactions;
            return isWanted && BinlogGtids.IsFirstHand(log) ? number : null;
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _kept.ForEach(file => file.Dispose());
            _kept.Clear();
        }
    }

    private static string PathOf(FileStream file) => $"/proc/self/fd/{file.SafeFileHandle.DangerousGetHandle()}";

    private static bool IsDeleted(FileStream file) =>
        new FileInfo(PathOf(file)).LinkTarget?.EndsWith(" (deleted)", StringComparison.Ordinal) != false;
}
