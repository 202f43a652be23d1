namespace MySqlHa.Linux;

/// <summary>The disk failed, or contains data that must not be used. The message names the file and says what to do.</summary>
public class StorageException : IOException
{
    public StorageException(string message)
        : base(message)
    {
    }

    public StorageException(string message, Exception cause)
        : base(message, cause)
    {
    }
}

/// <summary>
/// A file contains bytes that this agent did not write. None of it is used, because a node with an incomplete log could vote twice.
/// </summary>
public sealed class StorageCorruptException : StorageException
{
    public StorageCorruptException(string file, long offset, string what)
        : base($"{file} is damaged at offset {offset}: {what}. Restore the file from a copy of this disk, or remove this node from the "
            + "cluster, empty its data directory and let it join again as a new node")
    {
        File = file;
        Offset = offset;
    }

    public string File { get; }

    public long Offset { get; }
}
