using System.Text;
using Microsoft.Win32.SafeHandles;
using MySqlHa.Binlogs;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <param name="Number">Its place among the changes of its transaction, from 1.</param>
/// <param name="IsChosen">It is to be undone. Otherwise it stays, and may be in the way of an older change.</param>
internal readonly record struct LoggedRow(RowChange Change, long Number, string Gtid = "", bool IsChosen = false)
{
    public long Length => (long)(Change.Before?.Length ?? 0) + (Change.After?.Length ?? 0);
}

/// <summary>
/// A list of changes of rows that can be read in both directions. Only the newest block is in memory. The others are in a file that has no
/// name, so no other user can open it, and nothing stays after a crash.
/// </summary>
internal sealed class RowFile : IDisposable
{
    private const int BlockLength = 1 << 20;
    private const int RowOverhead = 100;

    private readonly List<(long Offset, int Length)> _blocks = [];
    private readonly OrderedDictionary<TableName, LoggedTable> _tables = [];
    private readonly List<LoggedRow> _newest = [];
    private long _newestLength;
    private SafeFileHandle? _file;

    /// <summary>/tmp is often in memory.</summary>
    private static string Folder => Environment.GetEnvironmentVariable("TMPDIR") is { Length: > 0 } given ? given : "/var/tmp";

    public long Count { get; private set; }

    public void Add(LoggedRow row)
    {
        Count++;
        _newest.Add(row);
        _newestLength += row.Length + RowOverhead;
        if (_newestLength >= BlockLength)
        {
            WriteNewest();
        }
    }

    public void Clear()
    {
        Count = 0;
        _blocks.Clear();
        _tables.Clear();
        _newest.Clear();
        _newestLength = 0;
    }

    public IEnumerable<LoggedRow> OldestFirst() => _blocks.SelectMany(Read).Concat(_newest);

    /// <summary>Rows that are added meanwhile are left out.</summary>
    public IEnumerable<LoggedRow> NewestFirst()
    {
        var (newest, blocks) = (_newest.ToArray(), _blocks.ToArray());
        return newest.Reverse().Concat(blocks.Reverse().SelectMany(block => Enumerable.Reverse(Read(block))));
    }

    public void Dispose() => _file?.Dispose();

    private static SafeFileHandle Create()
    {
        var folder = Directory.CreateDirectory(
            Path.Combine(Folder, $"mysqlha-undo-{Guid.NewGuid():N}"),
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        var file = File.OpenHandle(Path.Combine(folder.FullName, "rows"), FileMode.CreateNew, FileAccess.ReadWrite);
        folder.Delete(recursive: true);
        return file;
    }

    private void WriteNewest()
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        var gtid = "";
        foreach (var row in _newest)
        {
            _ = _tables.TryAdd(row.Change.Table.Name, row.Change.Table, out var table);
            writer.Write(table);
            writer.Write(row.Number);
            writer.Write(row.IsChosen);
            Write(row.Gtid == gtid ? default(ReadOnlyMemory<byte>?) : Encoding.ASCII.GetBytes(gtid = row.Gtid));
            Write(row.Change.Before);
            Write(row.Change.After);
        }

        var offset = _blocks is [.., var last] ? last.Offset + last.Length : 0;
        try
        {
            RandomAccess.Write(_file ??= Create(), bytes.GetBuffer().AsSpan(0, (int)bytes.Length), offset);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RestoreFailedException($"the rows cannot be kept in {Folder} ({e.Message}); set TMPDIR to a folder with room", e);
        }

        _blocks.Add((offset, (int)bytes.Length));
        _newest.Clear();
        _newestLength = 0;

        void Write(ReadOnlyMemory<byte>? value)
        {
            writer.Write(value?.Length + 1 ?? 0);
            writer.Write(value.GetValueOrDefault().Span);
        }
    }

    private List<LoggedRow> Read((long Offset, int Length) block)
    {
        var bytes = new byte[block.Length];
        for (var done = 0; done < bytes.Length;)
        {
            var count = RandomAccess.Read(_file!, bytes.AsSpan(done), block.Offset + done);
            done += count > 0 ? count : throw new EndOfStreamException("the temporary file of the rows is too short");
        }

        var cursor = new ByteCursor(bytes);
        var rows = new List<LoggedRow>();
        var gtid = "";
        while (!cursor.Rest.IsEmpty)
        {
            var (table, number, isChosen) = (_tables.GetAt((int)cursor.Little(4)).Value, cursor.Little(8), cursor.Little(1) != 0);
            gtid = Next() is { } text ? Encoding.ASCII.GetString(text.Span) : gtid;
            rows.Add(new LoggedRow(new RowChange(table, Next(), Next()), number, gtid, isChosen));
        }

        return rows;

        ReadOnlyMemory<byte>? Next() => cursor.Little(4) is > 0 and var length ? cursor.Take(length - 1) : default(ReadOnlyMemory<byte>?);
    }
}
