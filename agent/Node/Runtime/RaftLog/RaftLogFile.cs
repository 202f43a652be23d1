using MySqlHa.Consensus;
using MySqlHa.Linux;

namespace MySqlHa.Runtime;

/// <summary>
/// The persistent state of a Raft node, in one file of a directory that no other process uses. Once <see cref="Save"/> has returned, the
/// data survives a power loss. A save is appended and synced once; a snapshot rewrites the file (new file, sync, rename, sync of the
/// directory). After a failed save nothing more is saved, because only the next <see cref="Open(string)"/> can find out what is on the
/// disk.
/// </summary>
public sealed class RaftLogFile : IDisposable
{
    private const string FileName = "raft.log";

    private readonly DirectoryLock _lock;
    private readonly string _path;
    private readonly DiskWrite _write;
    private readonly KeptState _state;
    private FileStream? _file;
    private long _end;
    private Exception? _failure;

    private RaftLogFile(DirectoryLock held, string path, DiskWrite write)
    {
        _lock = held;
        _path = path;
        _write = write;
        _state = new KeptState(RaftPersistent.Initial);
        var last = ReadOnlySpan<byte>.Empty;
        if (DurableFile.Read(path) is { } bytes)
        {
            last = bytes.AsSpan((int)Load(bytes)..(int)_end);
        }
        else
        {
            DurableFile.WriteAtomically(path, RaftLogFormat.Header(), DurableFile.Private);
            _end = RaftLogFormat.HeaderBytes;
        }

        Kept = _state.ToPersistent();
        _file = OpenForAppend();
        try
        {
            if (_file.Length != _end)
            {
                _file.SetLength(_end);
            }

            // An earlier process may have ended between a write, or a rename, and its sync. What was read here is used from now on, such as
            // a vote, so it must survive a power loss. If that sync had failed, the kernel may treat the bytes as written (fsync(2), EIO),
            // and another sync would do nothing. So the bytes are written again. Only the last save can be affected.
            write(_file, last, _end - last.Length);
            DurableDirectory.Sync(Path.GetDirectoryName(path)!);
        }
        catch (IOException bad)
        {
            _file.Dispose();
            throw new StorageException($"cannot make {path} durable: {bad.Message}", bad);
        }
    }

    /// <summary>Writes all bytes at an offset and syncs the file, or throws.</summary>
    internal delegate void DiskWrite(FileStream file, ReadOnlySpan<byte> bytes, long offset);

    /// <summary>The state in the file when it was opened. It is durable, even if an earlier process wrote it.</summary>
    public RaftPersistent Kept { get; }

    /// <summary>Describes the incomplete end of the file that a crash left, and that was cut off; null: the file was complete.</summary>
    public string? TornTail { get; private set; }

    /// <summary>Size of the file in bytes. It grows with each save until a snapshot rewrites the file.</summary>
    public long Length => _end;

    /// <summary>
    /// Opens or creates the log of a directory. Throws <see cref="StorageException"/> if another process uses it or the format is unknown,
    /// and <see cref="StorageCorruptException"/> if it is damaged anywhere except at its end.
    /// </summary>
    public static RaftLogFile Open(string directory) => Open(directory, static (file, bytes, offset) =>
    {
        RandomAccess.Write(file.SafeFileHandle, bytes, offset);
        RandomAccess.FlushToDisk(file.SafeFileHandle);
    });

    internal static RaftLogFile Open(string directory, DiskWrite write)
    {
        var held = DirectoryLock.Take(directory);
        try
        {
            return new RaftLogFile(held, Path.Combine(Path.GetFullPath(directory), FileName), write);
        }
        catch
        {
            held.Dispose();
            throw;
        }
    }

    /// <summary>Makes an output durable. Throws <see cref="StorageException"/> if that fails; then the node must stop.</summary>
    public void Save(RaftOutput output)
    {
        ArgumentNullException.ThrowIfNull(output);
        ObjectDisposedException.ThrowIf(_file is null, this);
        if (_failure is not null)
        {
            throw new StorageException($"{_path} is not written any more, because an earlier write failed: {_failure.Message}", _failure);
        }

        if (!output.NeedsSync)
        {
            return;
        }

        ApplyOrRefuse(output);
        try
        {
            if (output.Install is null)
            {
                Append(output);
            }
            else
            {
                Rewrite();
            }
        }
        catch (Exception bad) when (bad is IOException or UnauthorizedAccessException)
        {
            _failure = bad;
            throw new StorageException(
                $"cannot write {_path}: {bad.Message}. This node stops taking part until it can; free or repair the disk and restart it",
                bad);
        }
    }

    public void Dispose()
    {
        _file?.Dispose();
        _file = null;
        _lock.Dispose();
    }

    /// <summary>Comes before the write: a record that does not fit the log would make the file unreadable for the next start.</summary>
    private void ApplyOrRefuse(RaftOutput output)
    {
        try
        {
            _state.Apply(output);
        }
        catch (InvalidOperationException misfit)
        {
            _failure = misfit; // a part of the output may be in the state
            throw new StorageException($"{_path} is left as it is, because {misfit.Message}. Restart the agent", misfit);
        }
    }

    private void Append(RaftOutput output)
    {
        var frame = RaftLogFormat.Frame(null, output.Append, output.Hard);
        _write(_file!, frame, _end);
        _end += frame.Length;
    }

    private void Rewrite()
    {
        var all = _state.ToPersistent();
        byte[] bytes = [.. RaftLogFormat.Header(), .. RaftLogFormat.Frame(all.Snapshot, all.Entries, all.Hard)];
        DurableFile.WriteAtomically(_path, bytes, DurableFile.Private);
        _file!.Dispose();
        _file = OpenForAppend();
        _end = bytes.Length;
    }

    private FileStream OpenForAppend() => new(_path, new FileStreamOptions
    {
        Mode = FileMode.Open,
        Access = FileAccess.Write,
        Share = FileShare.ReadWrite | FileShare.Delete,
        BufferSize = 0,
    });

    /// <summary>Returns the offset of the last intact frame, or the end of the header if there is none.</summary>
    private long Load(byte[] bytes)
    {
        RaftLogFormat.CheckHeader(_path, bytes);
        _end = RaftLogFormat.HeaderBytes;
        var last = _end;
        while (_end < bytes.Length)
        {
            if (!RaftLogFormat.TryReadFrame(bytes.AsSpan((int)_end), out var payload))
            {
                ExplainEnd(bytes);
                return last;
            }

            try
            {
                RaftLogFormat.Replay(payload, _state);
            }
            catch (FormatException bad)
            {
                throw new StorageCorruptException(_path, _end, bad.Message);
            }

            last = _end;
            _end += RaftLogFormat.FrameHeadBytes + payload.Length;
        }

        return last;
    }

    /// <summary>
    /// A crash leaves at most one incomplete frame, and nothing after it, because every earlier save had returned. If an intact frame
    /// follows, it was acknowledged, so the damage is in data that this node has promised to keep.
    /// </summary>
    private void ExplainEnd(byte[] bytes)
    {
        for (var at = (int)_end + 1; at < bytes.Length - RaftLogFormat.FrameHeadBytes; at++)
        {
            if (RaftLogFormat.TryReadFrame(bytes.AsSpan(at), out _))
            {
                throw new StorageCorruptException(_path, _end, $"a record is damaged, but intact ones follow at {at}");
            }
        }

        TornTail = $"{_path} ended in {bytes.Length - _end} bytes of an unfinished write at offset {_end}, left by a crash; they were cut";
    }
}
