using System.Diagnostics;
using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Configuration;
using MySqlHa.Model;
using MySqlHa.Supervision;

namespace MySqlHa.Sandbox;

/// <summary>The backups that a standby follows.</summary>
/// <param name="Cluster">As the key <c>standby-of</c> names it.</param>
internal sealed record PrimaryBackups(BackupAddress Address, BackupAccess Access, string Cluster);

/// <summary>Finds and checks the primary that <c>up --standby-of</c> names. It creates nothing.</summary>
/// <param name="Place">The place of the backups, perhaps followed by a cluster's id; or the primary sandbox's own folder.</param>
/// <param name="Typed">The options of the command apart from --base-ip, quoted for a shell.</param>
internal sealed record StandbySource(string Place, BackupAccess Access, string Typed)
{
    /// <summary>The time for a primary that has just started to archive its first object.</summary>
    private static readonly TimeSpan FirstObject = TimeSpan.FromSeconds(30);

    /// <summary>Returns the backups, with the id of their first primary. Throws <see cref="SandboxException"/>.</summary>
    public async Task<PrimaryBackups> CheckAsync(SandboxPlace standby, string mysqld, CancellationToken cancellation)
    {
        if (standby.Settings is { StandbyOf: null })
        {
            throw Occupied(standby);
        }

        try
        {
            var found = await LocateAsync(standby, cancellation);
            if (standby.Settings is { StandbyOf: { } root } made)
            {
                found = Access == new BackupAccess() ? found with { Access = made.Access ?? Access } : found;
                var isSame = made.Backup == found.Address.ToString()
                    && (found.Cluster == PrimarySearch.Auto || await RootAsync(found, standby, mysqld, cancellation) == root);
                return isSame ? found with { Cluster = root } : throw Occupied(standby);
            }

            return found with { Cluster = await RootAsync(found, standby, mysqld, cancellation) };
        }
        catch (Exception e) when (e is RestoreRefusedException or BackupStorageException or SupervisionException)
        {
            throw new SandboxException(
                ExitCodes.Refused,
                $"--standby-of: {e.Message.TrimEnd('.')}. Nothing was created. Use --standby-of PLACE/CLUSTER-ID to choose a cluster,"
                + " and --key FILE for another key");
        }
    }

    internal async Task<PrimaryBackups> LocateAsync(SandboxPlace standby, CancellationToken cancellation)
    {
        var address = AddressOf(Place);
        var text = address.ToString();
        var cluster = PrimarySearch.Auto;
        if (await EndsInClusterAsync(address, cancellation))
        {
            cluster = Path.GetFileName(text);
            address = AddressOf(text[..text.LastIndexOf('/')]);
        }

        var named = address.IsBucket ? null : SandboxPlace.In(address.Path);
        if (named is not null)
        {
            address = AddressOf(named.Settings!.Backup ?? throw new SandboxException(
                ExitCodes.Refused,
                $"the sandbox at {named.BaseIp} has no backups; run './sandbox up --base-ip {named.BaseIp} --backup FOLDER' first"));
        }

        List<SandboxPlace> users = named is not null ? [named] : [.. standby.Others().Where(other => BacksUpTo(other, address))];
        if (cluster == PrimarySearch.Auto && standby.Settings is null && users is [var only])
        {
            cluster = await RunningClusterAsync(only, address, cancellation) ?? cluster;
        }

        return new PrimaryBackups(address, users is [var first, ..] ? AccessLike(first, standby) : Access, cluster);
    }

    private static bool BacksUpTo(SandboxPlace sandbox, BackupAddress address) =>
        sandbox.Settings?.Backup?.TrimEnd('/') == address.ToString();

    private static async Task<string> RootAsync(PrimaryBackups found, SandboxPlace standby, string mysqld, CancellationToken cancellation)
    {
        var server = await MysqldBinary.InspectAsync(mysqld, cancellation);
        var settings = new BackupSettings(found.Address, found.Access.Key ?? standby.BackupKeyFile) { S3 = found.Access.ToS3() };
        return await PrimarySearch.RootAsync(settings, found.Cluster, server.Version.ToString(), cancellation);
    }

    /// <summary>A folder may also have the backups of sandboxes that are deleted. Null: the primary does not run.</summary>
    private static async Task<string?> RunningClusterAsync(SandboxPlace primary, BackupAddress address, CancellationToken cancellation)
    {
        using var census = new SandboxCensus();
        var running = NodeProcesses.Of(primary.Nodes).Where(node => node.Value.AgentPid != 0).Select(node => node.Key);
        if (SandboxCensus.Best(await census.AskAsync(running, cancellation)) is not { ClusterId: { Length: > 0 } cluster })
        {
            return null;
        }

        var clock = Stopwatch.StartNew();
        while (!address.IsBucket && !Directory.Exists(Path.Combine(address.Path, cluster)) && clock.Elapsed < FirstObject)
        {
            await Task.Delay(200, cancellation);
        }

        return cluster;
    }

    /// <summary>A place of backups may itself have a name like 20270101. Then it has clusters below it.</summary>
    private async Task<bool> EndsInClusterAsync(BackupAddress address, CancellationToken cancellation)
    {
        if (!StandbyKey.IsClusterId(Path.GetFileName(address.Path)))
        {
            return false;
        }

        if (!address.IsBucket && !Directory.Exists(address.Path))
        {
            return true;
        }

        await using var storage = address.Open(Access.ToS3());
        var below = await BackedUpClusters.ListAsync(storage, cancellation);
        return below is [""] || (address.IsBucket && below.Count == 0);
    }

    /// <summary>Takes what the command line leaves out from a sandbox with the same backups.</summary>
    private BackupAccess AccessLike(SandboxPlace other, SandboxPlace standby)
    {
        var theirs = other.Settings!.Access;
        var key = other.BackupKeyFile == standby.BackupKeyFile ? theirs?.Key : other.BackupKeyFile;
        return new BackupAccess(
            Access.Key ?? key,
            Access.Endpoint ?? theirs?.Endpoint,
            Access.Region ?? theirs?.Region,
            Access.Credentials ?? theirs?.Credentials);
    }

    private BackupAddress AddressOf(string text)
    {
        try
        {
            var isPath = text.Length > 0 && !text.Contains("://", StringComparison.Ordinal);
            return BackupAddress.Parse(isPath ? Path.GetFullPath(text) : text);
        }
        catch (FormatException e)
        {
            throw new SandboxException(
                ExitCodes.Usage, $"--standby-of: '{PlainText.OneLine(Place)}' {e.Message}; use {BackupAddress.Allowed}");
        }
    }

    private SandboxException Occupied(SandboxPlace existing)
    {
        var taken = existing.Others().Append(existing).SelectMany(sandbox => sandbox.Nodes).Select(node => node.Ip).ToHashSet();
        var network = existing.BaseIp[..existing.BaseIp.LastIndexOf('.')];
        var free = Enumerable.Range(2, 23)
            .Where(tens => Enumerable.Range(1, 7).All(node => !taken.Contains($"{network}.{tens}{node}")))
            .Select(tens => $"{network}.{tens}1")
            .FirstOrDefault("IP");
        return new SandboxException(
            ExitCodes.Refused,
            $"the sandbox at {existing.BaseIp} has a cluster already, and a standby needs addresses of its own;"
            + $" run: ./sandbox up --base-ip {free} {Typed}");
    }
}
