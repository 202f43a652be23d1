namespace MySqlHa.Backups;

/// <summary>The file of the backup key cannot be read, written or trusted; the message names the path and what is wrong with it.</summary>
public sealed class BackupKeyException(string message, Exception? inner = null)
    : Exception(message, inner);
