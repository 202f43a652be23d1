namespace MySqlHa.Linux;

/// <summary>What is on the disk when <see cref="AtomicFile.Replace"/> returns.</summary>
public enum FileSync
{
    /// <summary>A crash of the machine may leave an incomplete file.</summary>
    None,

    /// <summary>A crash of the machine leaves the old or the new content.</summary>
    Content,

    /// <summary>A crash of the machine leaves the new content.</summary>
    ContentAndName,
}

/// <summary>Replaces a file by a rename, so that readers never see a part of it. A path may have only one writer.</summary>
public static class AtomicFile
{
    /// <param name="mode">Null: the default mode of the process.</param>
    /// <param name="prepare">Gets the path of the new file while it is still empty.</param>
    public static void Replace(
        string path, ReadOnlySpan<byte> bytes, UnixFileMode? mode, FileSync sync, Action<string>? prepare = null)
    {
        var temporary = TemporaryOf(path);

        // The mode is applied only when the file is created, and a file left by a crash may have another one.
        File.Delete(temporary);
        using (var file = Create(temporary, mode))
        {
            prepare?.Invoke(temporary);
            file.Write(bytes);
            if (sync != FileSync.None)
            {
                RandomAccess.FlushToDisk(file.SafeFileHandle);
            }
        }

        File.Move(temporary, path, overwrite: true);
        if (sync == FileSync.ContentAndName)
        {
            DurableDirectory.Sync(Path.GetDirectoryName(Path.GetFullPath(path))!);
        }
    }

    /// <summary>The file that a failed replacement may leave behind.</summary>
    public static string TemporaryOf(string path) => path + ".new";

    /// <summary>Creates a file that must not exist yet. Writes are not buffered.</summary>
    public static FileStream Create(string path, UnixFileMode? mode)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, BufferSize = 0 };

        // The command line also runs on Windows, which has no file modes.
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = mode;
        }

        return new FileStream(path, options);
    }
}
