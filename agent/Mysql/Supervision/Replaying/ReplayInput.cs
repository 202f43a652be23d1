using MySqlHa.Binlogs;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>R24: turns transactions that <see cref="ReplayLog"/> has read into relay logs and statements for a server.</summary>
public static class ReplayInput
{
    public const string Channel = "replay";

    private const string RelayName = $"relay-{Channel}";
    private const int RowFlagsAt = 6;

    /// <summary>Writes consecutive transactions of one file as the relay log of <see cref="Channel"/>, and returns its name.</summary>
    public static string WriteRelayLog(string dataDirectory, IReadOnlyList<LoggedCommit> commits)
    {
        const string Name = $"./{RelayName}.000001";
        using var log = BinlogReader.Open(commits[0].File)!;
        using var relay = AtomicFile.Create(Path.Combine(dataDirectory, Name), DurableFile.Private);
        var head = ClosedHead(log);
        relay.Write(head);
        relay.Write(PreviousGtids.None(head));
        using var buffered = new BufferedStream(relay, 1 << 16);
        log.ResumeAt(commits[0].Start);
        while (log.End < commits[^1].End && log.Next())
        {
            log.CopyTo(buffered, 0, long.MaxValue);
        }

        buffered.Flush();
        relay.Flush(flushToDisk: true);
        SecretFile.Write(Path.Combine(dataDirectory, $"{RelayName}.index"), $"{Name}\n");
        DurableDirectory.Sync(dataDirectory);
        return Name;
    }

    /// <summary>Deletes the files of an attempt that ended before MySQL had stored the channel.</summary>
    public static void RemoveRelayLogs(string dataDirectory)
    {
        string[] patterns = [$"{RelayName}.0?????", $"{RelayName}.index"];
        foreach (var file in patterns.SelectMany(pattern => Directory.GetFiles(dataDirectory, pattern)))
        {
            File.Delete(file);
        }
    }

    /// <summary>The statements with which a session prepares a logged XA transaction. An applier would skip it for its GTID.</summary>
    public static IEnumerable<string> PrepareAgain(LoggedCommit prepared)
    {
        using var log = BinlogReader.Open(prepared.File)!;
        using var events = new MemoryStream();
        _ = log.Next();
        log.CopyTo(events, 0, long.MaxValue);
        yield return Take();
        yield return "SET SESSION gtid_next = 'AUTOMATIC'";
        yield return "SET SESSION xa_detach_on_prepare = ON, transaction_isolation = 'READ-COMMITTED'";
        yield return $"XA START {prepared.Branch}";

        log.ResumeAt(prepared.Start);
        while (log.Next() && log.Type != BinlogEvent.XaPrepare)
        {
            var hasRows = log.Type is (>= BinlogEvent.WriteRows and <= BinlogEvent.DeleteRows) or BinlogEvent.PartialUpdateRows;
            if (hasRows || log.Type == BinlogEvent.TableMap)
            {
                log.CopyTo(events, 0, long.MaxValue);
            }

            var endsStatement = hasRows && (log.Body(RowFlagsAt + 1)[RowFlagsAt] & 1) != 0;
            if (endsStatement)
            {
                yield return Take();
            }
        }

        yield return $"XA END {prepared.Branch}; XA PREPARE {prepared.Branch}";

        string Take()
        {
            var statement = $"BINLOG '{Convert.ToBase64String(events.ToArray())}'";
            events.SetLength(0);
            return statement;
        }
    }

    /// <summary>The magic number and the format description, as in a log that was closed cleanly.</summary>
    private static byte[] ClosedHead(BinlogReader log)
    {
        using var copy = new MemoryStream();
        copy.Write(BinlogReader.Magic);
        _ = log.Next();
        log.CopyTo(copy, 0, long.MaxValue);
        var head = copy.ToArray();
        head[BinlogReader.Magic.Length + BinlogReader.FlagsAt] &= unchecked((byte)~BinlogReader.InUse);
        return head;
    }
}
