namespace MySqlHa.Backups;

/// <summary>Opens the cluster's backups when they are first needed, and again when the key file has changed.</summary>
internal sealed class OpenBackups(BackupSettings settings, IBackupNode node) : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private IBackupStorage? _storage;
    private BackupVault? _vault;
    private DateTime _keysOf;

    /// <summary>
    /// Null: this node is in no cluster yet. Throws <see cref="BackupKeyException"/> and <see cref="BackupStorageException"/>.
    /// </summary>
    public BackupVault? Vault
    {
        get
        {
            if (node.View?.ClusterId is not { Length: > 0 } cluster)
            {
                return null;
            }

            lock (_gate)
            {
                var written = File.GetLastWriteTimeUtc(settings.Key);
                if (_vault?.Cluster != cluster || written != _keysOf)
                {
                    var keys = BackupKeyFile.Read(settings.Key);
                    _storage ??= settings.Open();
                    _vault = new BackupVault(_storage, keys, cluster);
                    _keysOf = written;
                }

                return _vault;
            }
        }
    }

    public ValueTask DisposeAsync() => _storage?.DisposeAsync() ?? ValueTask.CompletedTask;
}
