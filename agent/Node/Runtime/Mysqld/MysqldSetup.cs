using System.Collections.Immutable;
using System.Security.Cryptography;
using MySqlHa.Administration;
using MySqlHa.Configuration;
using MySqlHa.Connections;
using MySqlHa.Failover;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Supervision;
using MySqlHa.Transport;

namespace MySqlHa.Runtime;

/// <summary>
/// Collects everything that this node's mysqld is started with: the agent's options, this node's settings, the cluster's settings, accounts
/// and the certificate.
/// </summary>
internal sealed class MysqldSetup(
    AgentOptions options, NodeId self, Func<LocalRecord> local, NodeCertificate certificate, Action<string> onNoCertificate,
    Func<ClusterView?>? view = null)
{
    private const string CommitDelay = "binlog_group_commit_sync_delay";
    private const string TrustsCreators = "log_bin_trust_function_creators";

    /// <summary>Without the cluster's settings. A machine that was added after an upgrade may have its program elsewhere.</summary>
    public MysqldOptions Options =>
        local().Program?.Path is { } path && File.Exists(path) ? Configured with { Command = path } : Configured;

    private MysqldOptions Configured { get; } = new()
    {
        Command = options.Mysqld ?? StartChecks.FindMysqld() ?? "mysqld",
        DataDirectory = options.MysqldDirectory,
        RunDirectory = options.RunDirectory,
        Host = options.Listen,
        Port = options.Ports.Mysql,
        ServerId = Math.Max(1, Convert.ToUInt32(self.Hex[..8], 16)), // never 0, and the same for a node for ever
        ErrorLog = Path.Combine(options.Data, "mysqld.log"),
        SyncRelayLog = options.Durability == Durability.Power,
        // A silent leader is replaced before its followers' receivers time out: a receiver that is trying to reconnect cannot be stopped at
        // once, and delays the promise.
        ReplicaNetTimeoutSeconds = (int)Math.Clamp(Math.Ceiling(options.Timing.Lease.TotalSeconds * 2), 3, 60),
        Settings = options.Settings,
        IsAudited = options.Audit is not null,
    };

    /// <summary>
    /// The cluster's settings of the last start of mysqld. A clone starts it again with the same ones. Null: an earlier agent started it.
    /// </summary>
    public SettingsTaken? Taken { get; set; }

    public ClusterAccountNames Accounts => new(Convert.FromBase64String(local().ClusterSecret), options.ClientUser, local().Login);

    public KnownPeers Peers { get; } = new(certificate, view ?? (() => null), TimeProvider.System);

    public ServerAccess Agent => new(Options.Socket, Accounts.Agent.User, Accounts.Agent.Password)
    {
        AdminPort = () => AdminPort.Of(Options),
        IsUnlogged = options.Audit is not null,
    };

    /// <summary>The commit delay that this node's own configuration sets; null: none.</summary>
    public int? OwnCommitDelay =>
        options.Settings.FirstOrDefault(s => ClusterWideSettings.Bare(s.Key) == CommitDelay).Value is { } text
        && int.TryParse(text, out var set) ? set : null;

    /// <summary>The accounts that a leader's server has to have.</summary>
    public AccountOrder WantedAccounts(LoopPort loop) => new(
        Accounts.All(self),
        OwnsRoot: !loop.BeganWithData(),
        TrustsCreators: WithCluster().Settings.Keys.All(k => ClusterWideSettings.Bare(k) != TrustsCreators),
        () => Passwords.Derive(RandomNumberGenerator.GetBytes(32), "account"),
        Accounts.SaltedPassword)
    {
        IsStandby = loop.Standby?.KeepsReadOnly() == true,
    };

    /// <summary>The values of settings that nobody has set.</summary>
    public ImmutableSortedDictionary<string, string> Defaults
    {
        get
        {
            var record = local();
            var defaults = record.Zone is { } zone ? Sized.SetItem(SettingsRecord.ZoneKey, zone.Name) : Sized;
            return record.Collation is { } collation
                ? defaults.SetItem(SettingsRecord.CharacterSetKey, collation.Split('_')[0]).SetItem(SettingsRecord.CollationKey, collation)
                : defaults;
        }
    }

    /// <summary>Defaults for the memory that mysqld may use, as it was when the agent started.</summary>
    private ImmutableSortedDictionary<string, string> Sized => field ??= ServerDefaults.For(
        (options.Memory ?? (local().Sized ? MysqldMemory.Auto : MysqldMemory.Small)).Bytes ?? ServerDefaults.ShareOf(MachineMemory.Read()),
        new DriveInfo(options.Data).TotalSize);

    /// <summary>
    /// The options with the cluster's settings. This node's own settings override them. A setting that is not allowed for all nodes is
    /// normally refused before. If one is there because an older or newer agent has another list, it is ignored, so that it keeps no mysqld
    /// down.
    /// </summary>
    public MysqldOptions WithCluster() => With((Taken ?? local().Settings.Begun).Values);

    /// <summary>For the servers that open adopted data, before mysqld has been started with any settings.</summary>
    public MysqldOptions ForAdoption() => With(local().Pledge?.Settings ?? SettingValues.Empty);

    /// <summary>The same, with the agent's rights and the certificate.</summary>
    public MysqldOptions ToStart() =>
        WithCertificate(WithCluster() with
        {
            StartStatements =
                [.. BootstrapSql.AgentRights(Accounts.Agent), .. BootstrapSql.AdminAccount(Accounts.Agent), .. LeaderLog.AtStart],
        });

    private MysqldOptions With(ImmutableSortedDictionary<string, string> cluster) => Options with
    {
        Defaults = Defaults,
        Settings = options.Settings.AddRange(cluster.Where(s => SettingRules.IsForAll(s.Key) && !options.Settings.ContainsKey(s.Key))),
    };

    private MysqldOptions WithCertificate(MysqldOptions wanted)
    {
        try
        {
            _ = certificate.Refresh(wanted);
            return wanted with { Certificate = certificate.Files };
        }
        catch (Exception e) when (e is StorageException or IOException or UnauthorizedAccessException)
        {
            onNoCertificate(e.Message);
            return wanted; // mysqld creates its own certificate, and gets the cluster's once that exists
        }
    }
}
