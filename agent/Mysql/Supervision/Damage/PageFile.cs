using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using MySqlHa.Linux;

namespace MySqlHa.Supervision;

/// <summary>A page that looks damaged. While mysqld runs, it may only have been read during a write, or before its first one.</summary>
/// <param name="Problem">The end of a sentence that begins with the page.</param>
/// <param name="UsedSince">For a page that is in use but empty: a log sequence number by which it was allocated. Otherwise null.</param>
/// <param name="Content">A hash, to tell whether the page changes.</param>
public sealed record SuspectPage(long Number, string Problem, long? UsedSince, int Content);

/// <summary>Reads the pages of a tablespace from the disk, and not from the page cache.</summary>
public sealed class PageFile : IDisposable
{
    private const int NumberOffset = 4, LsnOffset = 16, SizeOffset = 46;
    private const int ExtentsOffset = 150, StateOffset = 20, BitmapOffset = 24;
    private const int DontNeed = 4, InputOutputError = 5;

    private readonly SafeFileHandle _file;
    private readonly string _name;
    private readonly int _size;
    private readonly PageCheck _check;
    private (long Number, byte[] Page)? _descriptor;

    /// <param name="name">Relative to the data directory, or absolute.</param>
    public PageFile(string dataDirectory, string name, int pageSize)
    {
        _file = File.OpenHandle(Path.Combine(dataDirectory, name), FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        _name = name;
        _size = pageSize;
        _check = new PageCheck(pageSize);
        var first = new byte[pageSize];
        _ = Read(0, first);
        _check.Begin(name, first);
        var declared = IsOneSpace && _check.FirstBroken(name, 0, first) is null
            ? BinaryPrimitives.ReadUInt32BigEndian(first.AsSpan(SizeOffset)) : 0;
        Pages = Math.Max(Math.Max(1, declared), RandomAccess.GetLength(_file) / pageSize);
    }

    /// <summary>Includes pages that the file should have, and has not.</summary>
    public long Pages { get; }

    /// <summary>False: its pages are compressed or encrypted.</summary>
    public bool IsCheckable => !_check.NotChecked.Any();

    /// <summary>The system tablespace may have several files, and it and the undo logs reserve pages without writing them.</summary>
    private bool IsOneSpace => _name.EndsWith(".ibd", StringComparison.Ordinal);

    /// <summary>Checks as many pages as fit into the buffer.</summary>
    public List<SuspectPage> Check(long first, Span<byte> buffer)
    {
        buffer = buffer[..(int)Math.Clamp((Pages - first) * _size, 0, buffer.Length)];
        var isRead = Read(first, buffer);
        var found = new List<SuspectPage>();
        for (var i = 0; i < buffer.Length / _size && IsCheckable; i++)
        {
            var page = buffer.Slice(i * _size, _size);
            if ((isRead ? Check(page, first + i) : new SuspectPage(first + i, "cannot be read", null, 0)) is { } suspect)
            {
                found.Add(suspect);
            }
        }

        return found;
    }

    public void Dispose() => _file.Dispose();

    private SuspectPage? Check(ReadOnlySpan<byte> page, long number)
    {
        if (!page.ContainsAnyExcept((byte)0))
        {
            return IsOneSpace && UsedSince(number) is { } lsn ? new SuspectPage(number, "is in use, but empty or cut off", lsn, 0) : null;
        }

        var problem = _check.FirstBroken(_name, number * _size, page) is not null ? "does not match its checksum"
            : IsOneSpace && IsCheckable && BinaryPrimitives.ReadUInt32BigEndian(page[NumberOffset..]) != number ? "holds another page"
            : null;
        var content = default(HashCode);
        content.AddBytes(problem is null ? [] : page);
        return problem is null ? null : new SuspectPage(number, problem, null, content.ToHashCode());
    }

    /// <summary>Reads the page's extent descriptor. A descriptor page covers as many pages as it has bytes.</summary>
    private long? UsedSince(long number)
    {
        var index = (int)(number % _size);
        var extentPages = Math.Max(64, (1 << 20) / _size);
        if (_descriptor?.Number != number - index)
        {
            _descriptor = (number - index, new byte[_size]);
            _ = Read(number - index, _descriptor.Value.Page);
        }

        var page = _descriptor.Value.Page.AsSpan();
        var extent = page[(ExtentsOffset + (index / extentPages * (BitmapOffset + (extentPages / 4))))..];
        var freeBit = index % extentPages * 2;
        var isUsed = BinaryPrimitives.ReadUInt32BigEndian(extent[StateOffset..]) is >= 2 and <= 5 // neither new nor free
            && (extent[BitmapOffset + (freeBit / 8)] & (1 << (freeBit % 8))) == 0;
        return isUsed || number == 0 ? BinaryPrimitives.ReadInt64BigEndian(page[LsnOffset..]) : null;
    }

    /// <summary>False: the disk reports an error. What is beyond the end of the file reads as zeros.</summary>
    private bool Read(long page, Span<byte> buffer)
    {
        try
        {
            _ = Libc.posix_fadvise(_file, 0, 0, advice: 1); // no reading ahead, which would stay in the cache
            _ = Libc.posix_fadvise(_file, page * _size, buffer.Length, DontNeed);
            buffer[RandomAccess.Read(_file, buffer, page * _size)..].Clear();
            _ = Libc.posix_fadvise(_file, page * _size, buffer.Length, DontNeed);
            return true;
        }
        catch (IOException e) when (e.HResult == InputOutputError)
        {
            return false;
        }
    }
}
