using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>Finds the cluster that a new standby follows, before the standby is created.</summary>
public static class PrimarySearch
{
    /// <summary>The value of <c>standby-of</c> for a place that has the backups of only one primary.</summary>
    public const string Auto = "auto";

    /// <summary>
    /// Returns the <see cref="StandbyRecord.Root"/>. Throws <see cref="RestoreRefusedException"/> with what is wrong and what to do.
    /// </summary>
    /// <param name="wanted"><see cref="Auto"/>, or the beginning of a cluster's id.</param>
    /// <param name="server">The version of the standby's MySQL.</param>
    public static async Task<string> RootAsync(
        BackupSettings settings, string wanted, string server, CancellationToken cancellation)
    {
        try
        {
            await using var storage = settings.Open();
            var keys = BackupKeyFile.Read(settings.Key);
            var root = await ChooseAsync(storage, keys, wanted, cancellation);
            var turn = await PrimaryTermLog.NewestAsync(root, null, cancellation);
            var reader = new ArchiveReader(root.Of(turn.Primary), retries: false);
            var archive = await reader.KnownAsync(cancellation);
            if (archive is { Log: [], Unusable: [var unusable, ..] })
            {
                throw WrongKey(unusable.Why);
            }

            await RequireExclusiveWritesAsync(storage, root, cancellation);
            if (AgainstServer(archive.Log.LastOrDefault()?.Head.Server, server) is { } why)
            {
                throw new RestoreRefusedException(why);
            }

            return root.Cluster;
        }
        catch (BackupDamagedException e)
        {
            throw WrongKey(e.Message);
        }
        catch (Exception e) when (e is BackupStorageException or BackupKeyException)
        {
            throw new RestoreRefusedException(
                $"the primary's backups cannot be read: {e.Message.TrimEnd('.')}."
                + " A node that joins a cluster needs no 'standby-of'");
        }
    }

    /// <summary>The id of the cluster that takes the writes of this one's data now. That may be this one.</summary>
    public static async Task<string> PrimaryOfAsync(
        BackupVault cluster, CancellationToken cancellation)
    {
        var root = await RootOfAsync(cluster, cancellation);
        return (await PrimaryTermLog.NewestAsync(root, null, cancellation)).Primary;
    }

    /// <summary>The backups that have this cluster's turns.</summary>
    internal static async Task<BackupVault> RootOfAsync(
        BackupVault cluster, CancellationToken cancellation)
    {
        var note = await new NoteBoard().ReadAsync(cluster, cancellation);
        return cluster.Of(note?.Root ?? cluster.Cluster);
    }

    /// <summary>Null: a server of the standby's version can apply what the primary's has written.</summary>
    public static string? AgainstServer(string? primary, string standby)
    {
        if (MysqlVersions.CompareSeries(primary, standby) <= 0)
        {
            return null;
        }

        return $"the primary has MySQL {primary}, and this standby the older {standby};"
            + $" give the standby MySQL {MysqlVersions.Series(primary)}";
    }

    /// <summary>Otherwise two clusters could write the same turn.</summary>
    private static async Task RequireExclusiveWritesAsync(
        IBackupStorage storage, BackupVault root, CancellationToken cancellation)
    {
        var probe = $"probe-{Guid.NewGuid():N}";
        await root.WriteAsync(probe, default, cancellation);
        await root.DeleteAsync(probe, cancellation);
        if (storage.IgnoresConditions)
        {
            throw new RestoreRefusedException(
                $"{storage.Place} has no conditional writes (If-None-Match),"
                + " so two clusters could be promoted; use another storage");
        }
    }

    private static async Task<BackupVault> ChooseAsync(
        IBackupStorage storage, BackupKeys keys, string wanted, CancellationToken cancellation)
    {
        var all = await BackedUpClusters.ListAsync(storage, cancellation);
        var candidates = all
            .Where(place => place.Length > 0 && !place.Contains('/', StringComparison.Ordinal))
            .Where(id => wanted == Auto || id.StartsWith(wanted, StringComparison.OrdinalIgnoreCase));
        var roots = new SortedSet<string>(StringComparer.Ordinal);
        string? unreadable = null;
        foreach (var cluster in candidates)
        {
            var vault = new BackupVault(storage, keys, cluster);
            try
            {
                var note = await new NoteBoard().ReadAsync(vault, cancellation);
                _ = roots.Add(note?.Root ?? cluster);
            }
            catch (BackupDamagedException e)
            {
                unreadable = e.Message; // another team's cluster may have another key
            }
        }

        var which = wanted == Auto ? "a cluster" : $"the cluster {Quoted.Of(wanted)}";
        return roots.Count switch
        {
            1 => new BackupVault(storage, keys, roots.Min!),
            0 when unreadable is not null => throw WrongKey(unreadable),
            0 => throw new RestoreRefusedException(
                $"{storage.Place} has no backups of {which};"
                + " name the place that the primary has as its 'backup.to'"),
            _ => throw new RestoreRefusedException(
                $"{storage.Place} has the backups of several clusters;"
                + $" name one of them: {string.Join(", ", roots)}")
            {
                IsAmbiguous = true,
            },
        };
    }

    private static RestoreRefusedException WrongKey(string why) =>
        new($"the primary's backups cannot be opened: {why}; give the standby the primary's backup key");
}
