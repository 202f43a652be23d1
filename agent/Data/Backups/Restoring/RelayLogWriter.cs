using System.Collections.Immutable;
using MySqlHa.Binlogs;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>
/// Writes archived transactions as relay logs, which a server's applier can execute. Each file begins as a relay log does: with the format
/// description event of the server that wrote the events, and an event that names no previous GTIDs.
/// </summary>
/// <param name="directory">The directory for the files. None of them may exist yet.</param>
/// <param name="wanted">The transactions to write, each once. Others are left out.</param>
internal sealed class RelayLogWriter(string directory, GtidSet wanted) : IDisposable
{
    /// <summary>In bytes. A file ends after the transaction that exceeds this size.</summary>
    private const long LongestFile = 256 << 20;

    private readonly List<string> _files = [];
    private FileStream? _file;
    private string _format = "";

    /// <summary>The header of the binary log from which the present object was cut. It has the time of the log's beginning.</summary>
    private string _origin = "";
    private (string Gtid, long Start)? _large;
    private long _sequence;

    /// <summary>The paths of the files, in order.</summary>
    public IReadOnlyList<string> Files => _files;

    /// <summary>The size of all transactions in the files, in bytes.</summary>
    public long Length { get; private set; }

    /// <summary>The wanted transactions that were not written yet.</summary>
    public GtidSet Left { get; private set; } = wanted;

    public ReplayedDdl Ddl { get; } = new();

    /// <summary>True: only a part of a large transaction was written, and the next object continues it.</summary>
    public bool IsMidTransaction => _large is not null;

    /// <summary>See <see cref="RestoredSettings.Of"/>.</summary>
    public ImmutableSortedDictionary<string, string>? Settings { get; private set; }

    /// <summary>False: the object needs a server with other settings than the transactions so far.</summary>
    public bool Takes(LogHead head, ImmutableSortedDictionary<string, string>? settings) =>
        Length == 0
        || head.PartAt > 0
        || settings is null
        || Settings?.SequenceEqual(settings) == true;

    /// <summary>Adds the wanted transactions of the next object. Throws <see cref="BackupDamagedException"/>.</summary>
    public void Add(string name, LogObject log, ImmutableSortedDictionary<string, string>? settings = null)
    {
        if (Length == 0)
        {
            Settings = settings;
        }

        if (log.Events.Length > 0)
        {
            _origin = Convert.ToHexString(log.Events.AsSpan(0, LogEvents.HeadLength(name, log)));
        }

        if (log.Head.Part is { } part)
        {
            AddPart(name, log, part);
            return;
        }

        Drop();
        var here = log.Head.Holds.Common(Left);
        if (here.IsEmpty)
        {
            return;
        }

        var statements = new Dictionary<long, string>();
        foreach (var (transaction, statement) in LogEvents.TableStatements(log))
        {
            statements[transaction.Start] = PlainText.OneLine($"{statement.Verb} {statement.Table}");
        }

        foreach (var one in LogEvents.Of(name, log))
        {
            if (here.Contains(one.Source, one.Number))
            {
                var start = (int)one.Start;
                var sequence = BinlogGtids.SequenceIn(log.Events.AsSpan(start));
                Write(name, log, start, (int)(one.End - one.Start), sequence);
                Ddl.Add(one.Source, one.Number, statements.GetValueOrDefault(one.Start));
            }
        }

        Left = Left.Minus(here);
    }

    public void Dispose()
    {
        Drop();
        _file?.Dispose();
        _file = null;
    }

    private void AddPart(string name, LogObject log, string part)
    {
        // An interrupted attempt may have begun before the first object of the plan.
        var lacksBeginning = _large is null && log.Head is { PartAt: > 0, Holds.IsEmpty: true };
        if (!Left.Contains(GtidSet.Parse(part)) || lacksBeginning)
        {
            return;
        }

        if (log.Head.PartAt == 0)
        {
            Drop(); // the leader began it again after an interruption
        }
        else if (_large?.Gtid != part || Length - _large.Value.Start != log.Head.PartAt)
        {
            var why = $"continues {part}, but the part before it is missing"
                + $" (up to byte {log.Head.PartAt} of the transaction)";
            throw new BackupDamagedException(name, why);
        }

        var head = LogEvents.HeadLength(name, log);
        var start = _large?.Start ?? Length;
        Write(name, log, head, log.Events.Length - head, 0);
        _large = log.Head.Holds.IsEmpty ? (part, start) : null;
        Left = Left.Minus(log.Head.Holds);
        foreach (var (source, number) in log.Head.Holds.Each())
        {
            Ddl.Add(source, number);
        }
    }

    /// <param name="name">The object's name.</param>
    /// <param name="log">The object.</param>
    /// <param name="start">The index of the first byte to write.</param>
    /// <param name="length">The number of bytes.</param>
    /// <param name="sequence">The result of <see cref="BinlogGtids.SequenceIn"/>.</param>
    private void Write(string name, LogObject log, int start, int length, long sequence)
    {
        // Each binary log gets a file of its own. A server numbers its commits anew after a restart, and MySQL 8.4 cuts a relay log
        // off where such a number occurs again.
        var format = $"{log.Head.Epoch} {log.Head.Server} {_origin}";
        var events = log.Events.AsSpan(start, length);
        var isSeam = _large is null && (_format != format || sequence <= _sequence);
        if (_large is null && (_file is null || _format != format || _file.Length > LongestFile))
        {
            Begin(log.Events.AsSpan(0, LogEvents.HeadLength(name, log)));
            _format = format;
        }
        else if (isSeam)
        {
            // Each binary log counts its transactions anew. The format description event tells an applier with several workers that another
            // log begins. Without it, MySQL 8.4 stops with error 1755.
            var end = LogEvents.HeadLength(name, log);
            _file!.Write(log.Events.AsSpan(BinlogReader.Magic.Length..end));
        }

        if (isSeam)
        {
            // The applier still knows the highest number of the previous log, and would take each dependency on a lower one as met.
            var head = log.Events.AsSpan(0, LogEvents.HeadLength(name, log));
            var barrier = BinlogGtids.AsBarrier(events, PreviousGtids.HasChecksums(head))
                ?? throw new BackupDamagedException(
                    name,
                    $"has a transaction that does not begin with a GTID event, at byte {start}");
            _file!.Write(barrier);
            events = events[barrier.Length..];
        }

        _sequence = sequence > 0 ? sequence : long.MaxValue;
        _file!.Write(events);
        Length += length;
    }

    private void Begin(ReadOnlySpan<byte> head)
    {
        _file?.Dispose();
        var path = Path.Combine(directory, $"relay.{_files.Count + 1:D6}");
        _file = new FileStream(path, new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            BufferSize = 1 << 20,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        });
        _files.Add(path);
        _file.Write(head);
        _file.Write(PreviousGtids.None(head));
    }

    /// <summary>Removes the beginning of a transaction whose end was never archived.</summary>
    private void Drop()
    {
        if (_large is var (_, start))
        {
            _file!.SetLength(_file.Length - (Length - start));
            _file.Position = _file.Length;
            Length = start;
            _large = null;
        }
    }
}
