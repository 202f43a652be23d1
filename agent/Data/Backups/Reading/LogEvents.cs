using System.Collections.Immutable;
using MySqlHa.Binlogs;
using MySqlHa.Model;
using MySqlHa.SqlText;
using MySqlHa.Supervision;

namespace MySqlHa.Backups;

/// <summary>Reads the events of archived log objects.</summary>
internal static class LogEvents
{
    /// <summary>No more of a statement than this is read.</summary>
    private const int LongestStatement = 1 << 20;

    /// <summary>Throws <see cref="BackupDamagedException"/>, also if there is no content.</summary>
    public static LogObject Read(string name, byte[]? content)
    {
        if (content is null)
        {
            throw new BackupDamagedException(name, "is missing");
        }

        var log = LogObjectFormat.Read(name, content);
        var ownName = ObjectNames.Log(log.Head.Epoch, log.Head.Number);
        if (ownName != name)
        {
            throw new BackupDamagedException(
                name, $"has the content of another object, '{ownName}'");
        }

        return log;
    }

    /// <summary>
    /// Returns the transactions that end in the object, in its order. Throws <see cref="BackupDamagedException"/> if they are not those
    /// that its head names.
    /// </summary>
    public static ImmutableArray<LoggedTransaction> TransactionsOf(string name, LogObject log)
    {
        var head = log.Head;
        if (head.Part is { } part)
        {
            if (head.Holds.IsEmpty)
            {
                return [];
            }

            if (head.Holds.Count != 1 || head.Holds.ToString() != part)
            {
                throw new BackupDamagedException(
                    name,
                    $"has the end of {PlainText.OneLine(part)}, but its header lists {head.Holds}");
            }

            var (source, number) = head.Holds.Each().First();
            return [new LoggedTransaction(source, number, head.Last ?? head.Until)];
        }

        var transactions = ImmutableArray.CreateBuilder<LoggedTransaction>();
        var set = new GtidCollector();
        foreach (var one in log.Events.Length > 0 ? Of(name, log) : [])
        {
            set.Add(one.Source, one.Number);
            var committed = TimeOf(one) ?? head.Last ?? head.Until;
            transactions.Add(new LoggedTransaction(one.Source, one.Number, committed));
        }

        var found = set.ToSet();
        if (!found.Equals(head.Holds))
        {
            throw new BackupDamagedException(
                name,
                "holds transactions that do not match its header:"
                + $" it has '{RestorePlanner.Shortened(found)}',"
                + $" and the header lists '{RestorePlanner.Shortened(head.Holds)}'");
        }

        return transactions.ToImmutable();
    }

    /// <summary>Returns the transactions with their positions in the events. Not for objects with a part of a large transaction.</summary>
    public static IEnumerable<BinlogTransaction> Of(string name, LogObject log)
    {
        using var events = Open(name, log);
        while (Next(name, events) is { } one)
        {
            yield return one;
        }
    }

    /// <summary>Whether a statement is logged as text. That happens at the beginning of a transaction, and never compressed.</summary>
    public static bool MayHaveDdl(LogObject log)
    {
        if (log.Head.PartAt > 0)
        {
            return false;
        }

        using var events = BinlogReader.Open(new MemoryStream(log.Events, writable: false));
        while (events?.Next() == true)
        {
            if (events.Type != BinlogEvent.Query)
            {
                continue;
            }

            var query = BinlogQuery.Read(events.Body(BinlogQuery.LongestHead));
            if (query is not { OnlyFrames: true })
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns the object's statements that may number rows, or put back a table that was set aside, in its order.</summary>
    public static List<NumberedRows> Numberings(LogObject log)
    {
        var numberings = new List<NumberedRows>();
        foreach (var (transaction, statement) in TableStatements(log))
        {
            if (!statement.NumbersRows && !statement.Renames.Any(rename => UnprovedTable.IsAsideName(rename.From)))
            {
                continue;
            }

            var table = statement.NewNames.IsEmpty ? statement.Table : statement.NewNames[^1];
            var gtid = GtidSet.Of(transaction.Source, transaction.Number);
            numberings.Add(new NumberedRows(PlainText.OneLine($"{table}"), gtid));
        }

        return numberings;
    }

    /// <summary>Returns the object's DDL about tables, in its order. A part of a large transaction has none.</summary>
    public static IEnumerable<(BinlogTransaction Transaction, TableStatement Statement)> TableStatements(LogObject log) =>
        from one in Statements(log)
        let statement = one.Query.ToStatement().Ddl
        where statement is not null
        select (one.Transaction, statement);

    /// <summary>Returns the object's statements, without those that only frame a transaction.</summary>
    public static IEnumerable<(BinlogTransaction Transaction, BinlogQuery Query)> Statements(LogObject log)
    {
        if (log.Head.Part is not null || log.Events.Length == 0)
        {
            yield break;
        }

        var name = ObjectNames.Log(log.Head.Epoch, log.Head.Number);
        Queue<BinlogTransaction>? transactions = null;
        using var events = Open(name, log);
        while (events.Next())
        {
            if (StatementAt(events) is not { } statement)
            {
                continue;
            }

            transactions ??= new(Of(name, log));
            while (transactions.TryPeek(out var earlier) && earlier.End <= events.Start)
            {
                _ = transactions.Dequeue();
            }

            if (transactions.TryPeek(out var transaction))
            {
                yield return (transaction, statement);
            }
        }
    }

    /// <summary>Returns the length of the magic bytes and the format description event, with which every object begins.</summary>
    public static int HeadLength(string name, LogObject log)
    {
        using var events = Open(name, log);
        var hasEvent = events.Next();
        if (!hasEvent || events.Type != BinlogEvent.FormatDescription)
        {
            var found = hasEvent ? $"its first event is {events.Type}" : "it has no whole event";
            throw new BackupDamagedException(
                name, $"does not begin with a binary log header: {found}");
        }

        return (int)events.End;
    }

    /// <summary>Null: the present event is no statement, or only frames a transaction.</summary>
    private static BinlogQuery? StatementAt(BinlogReader events) =>
        events.Type == BinlogEvent.Query && BinlogQuery.Read(events.Body(LongestStatement), LongestStatement) is { OnlyFrames: false } query
            ? query
            : null;

    private static BinlogReader Open(string name, LogObject log) =>
        BinlogReader.Open(new MemoryStream(log.Events, writable: false))
            ?? throw new BackupDamagedException(
                name, $"does not hold a binary log in its {log.Events.Length} bytes of events");

    private static BinlogTransaction? Next(string name, BinlogReader events)
    {
        try
        {
            return BinlogTransaction.Next(events);
        }
        catch (SupervisionException e)
        {
            throw new BackupDamagedException(
                name, $"cannot be read at byte {events.Start} of its events: {e.Message}");
        }
    }

    public static DateTimeOffset? TimeOf(BinlogTransaction one)
    {
        var latest = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds() * 1000;
        return one.Committed is { } microseconds && microseconds <= latest
            ? DateTimeOffset.UnixEpoch.AddTicks(microseconds * TimeSpan.TicksPerMicrosecond)
            : null;
    }
}
