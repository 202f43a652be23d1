namespace MySqlHa.Backups;

/// <summary>Finds the clusters whose backups are in a storage.</summary>
public static class BackedUpClusters
{
    /// <summary>The search ends after this many folders, because a bucket may hold anything else.</summary>
    private const int MaxFolders = 60;

    /// <summary>
    /// Returns the places of the clusters that are nearest to the storage's own; an empty one: it is a cluster's place itself.
    /// </summary>
    public static async Task<IReadOnlyList<string>> ListAsync(
        IBackupStorage storage, CancellationToken cancellation)
    {
        var found = new List<string>();
        var level = new List<string> { "" };
        var left = MaxFolders;
        while (found.Count == 0 && level.Count > 0)
        {
            var below = new List<string>();
            foreach (var prefix in level.Take(left))
            {
                left--;
                var folders = await FoldersAsync(storage, prefix, cancellation);
                below.AddRange(folders.Select(name => $"{prefix}{name}/"));
                found.AddRange(folders.Where(IsClusterId).Select(id => prefix + id));
                var mayBeCluster = found.Count == 0 || prefix.Length > 0;
                if (mayBeCluster && folders.Any(IsFolderOfCluster))
                {
                    found.Add(prefix.TrimEnd('/'));
                }
            }

            level = below;
        }

        return found;
    }

    private static bool IsClusterId(string name) =>
        name.Length == 32 && name.All(char.IsAsciiHexDigitLower);

    private static bool IsFolderOfCluster(string name) =>
        $"{name}/" is ObjectNames.Copies or ObjectNames.Logs;

    /// <summary>Waits for a service that throttles, but not for an address that may be wrong.</summary>
    private static async Task<IReadOnlyList<string>> FoldersAsync(
        IBackupStorage storage, string prefix, CancellationToken cancellation)
    {
        try
        {
            return await storage.FoldersAsync(prefix, cancellation);
        }
        catch (BackupStorageException e) when (e.IsThrottled)
        {
            return await StorageRetry.RunAsync(
                now => storage.FoldersAsync(prefix, now), cancellation);
        }
    }
}
