using System.Data.Common;
using MySqlHa.Binlogs;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Administration;

/// <summary>Reads owners' statements about events from the end of a server's binary logs. Each byte is read once.</summary>
internal sealed class EventLog
{
    /// <summary>
    /// A leader records a change within a second, so older statements are not needed. Both limits have to be reached: a single transaction
    /// can be larger, and an idle server's log older.
    /// </summary>
    private const long EnoughBytes = 512 << 20;

    /// <summary>Of a longer statement only the event's body is lost.</summary>
    private const int LongestStatement = 1 << 16;

    private static readonly TimeSpan EnoughTime = TimeSpan.FromMinutes(1);
    private Dictionary<string, ReadFile> _files = [];

    /// <summary>Returns the statements in their order, without those of these transactions.</summary>
    public async Task<List<EventStatement>> AfterAsync(DbConnection connection, GtidSet known)
    {
        if ((await connection.RowAsync("SELECT COALESCE(@@global.log_bin_basename, '') AS base")).Text("base") is not [_, ..] name)
        {
            return [];
        }

        var logs = await connection.QueryAsync("SHOW BINARY LOGS");
        var newestFirst = logs.Reverse().Select(log => new FileInfo(Path.Combine(Path.GetDirectoryName(name)!, log.Text("Log_name"))));
        return After([.. newestFirst], known);
    }

    /// <summary>The same for these files.</summary>
    public List<EventStatement> After(List<FileInfo> newestFirst, GtidSet known)
    {
        try
        {
            var tail = Tail(newestFirst, known);
            _files = tail.ToDictionary(file => file.Path);
            return [.. tail.SelectMany(file => file.Found).Where(one => !known.Contains(one.Transaction)).Select(one => one.Statement)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RefusedException(RefusalReason.Unfit, $"The binary log, which has the states of events, cannot be read: {e.Message}");
        }
    }

    private List<ReadFile> Tail(List<FileInfo> newestFirst, GtidSet known)
    {
        var tail = new List<ReadFile>();
        foreach (var info in newestFirst.TakeWhile(info => info.Exists))
        {
            var hasEnough = tail.Sum(file => file.End) >= EnoughBytes
                && newestFirst[0].LastWriteTimeUtc - info.LastWriteTimeUtc > EnoughTime;
            if (hasEnough || (tail is [{ Before: { } before }, ..] && known.Contains(before)))
            {
                break;
            }

            tail.Insert(0, _files.GetValueOrDefault(info.FullName) ?? new ReadFile(info.FullName));
            tail[0].ReadOn();
        }

        return tail;
    }

    private sealed class ReadFile(string path)
    {
        private (string Source, long Number)? _transaction;

        public string Path => path;

        public long End { get; private set; } = BinlogReader.Magic.Length;

        /// <summary>The transactions of earlier files; null: unknown.</summary>
        public GtidSet? Before { get; private set; }

        public List<(GtidSet Transaction, EventStatement Statement)> Found { get; } = [];

        public void ReadOn()
        {
            using var log = BinlogReader.Open(path);
            log?.ResumeAt(End);
            while (log?.Next() == true)
            {
                Read(log);
                End = log.End;
            }
        }

        private void Read(BinlogReader log)
        {
            switch (log.Type)
            {
                case BinlogEvent.PreviousGtids:
                    Before = BinlogGtids.ReadSet(log.Body(int.MaxValue));
                    break;
                case BinlogEvent.Gtid or BinlogEvent.TaggedGtid or BinlogEvent.AnonymousGtid:
                    _transaction = BinlogGtids.Read(log);
                    break;
                case BinlogEvent.Query when _transaction is var (source, number):
                    var query = BinlogQuery.Read(log.Body(BinlogQuery.LongestHead + LongestStatement), LongestStatement);
                    if (query?.Text.Contains("EVENT", StringComparison.OrdinalIgnoreCase) == true
                        && Events.ChangeBy(query.ToStatement()) is { } statement)
                    {
                        Found.Add((GtidSet.Of(source, number), statement));
                    }

                    break;
            }
        }
    }
}
