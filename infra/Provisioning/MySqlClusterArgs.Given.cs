// Generated from StackKeys. Edit that table, and run: UPDATE_APPROVED=1 ./test GeneratedCodeTests GeneratedPageTests
using MySqlHa.Infra.Plan;
using Pulumi;

namespace MySqlHa.Provisioning;

public sealed partial class MySqlClusterArgs
{
    // Null: not given, which is not the same as an empty collection.
    private InputList<string>? _zones;
    private InputMap<string>? _mysqlSettings;
    private InputMap<string>? _agent;
    private InputMap<NodeTagsArgs>? _tags;
    private InputList<string>? _subnetIds;
    private InputList<string>? _sshFrom;
    private InputList<string>? _censusFrom;
    private InputList<string>? _clientsFrom;
    private InputList<string>? _ringFrom;
    private InputList<string>? _securityGroupIds;
    private InputMap<string>? _backup;
    private InputMap<string>? _resourceTags;

    /// <summary>Each key with its input; null: not given. A collection's getter would create an empty collection.</summary>
    internal (StackKey Key, object? Input)[] Given() =>
    [
        (StackKeys.Group, Group),
        (StackKeys.Nodes, Nodes),
        (StackKeys.Zones, _zones),
        (StackKeys.Timing, Timing),
        (StackKeys.Durability, Durability),
        (StackKeys.OneFlush, OneFlush),
        (StackKeys.ClientUser, ClientUser),
        (StackKeys.MysqlVersion, MysqlVersion),
        (StackKeys.MysqlSettings, _mysqlSettings),
        (StackKeys.Agent, _agent),
        (StackKeys.Tags, _tags),
        (StackKeys.Architecture, Architecture),
        (StackKeys.InstanceType, InstanceType),
        (StackKeys.RootGb, RootGb),
        (StackKeys.DataGb, DataGb),
        (StackKeys.DataGbMax, DataGbMax),
        (StackKeys.Iops, Iops),
        (StackKeys.Throughput, Throughput),
        (StackKeys.KmsKeyId, KmsKeyId),
        (StackKeys.Ubuntu, Ubuntu),
        (StackKeys.Image, Image),
        (StackKeys.LoginUser, LoginUser),
        (StackKeys.InstanceProfile, InstanceProfile),
        (StackKeys.PlacementGroup, PlacementGroup),
        (StackKeys.Tenancy, Tenancy),
        (StackKeys.Network, Network),
        (StackKeys.VpcId, VpcId),
        (StackKeys.SubnetIds, _subnetIds),
        (StackKeys.PublicAddresses, PublicAddresses),
        (StackKeys.LoadBalancer, LoadBalancer),
        (StackKeys.PreserveClientIp, PreserveClientIp),
        (StackKeys.SshFrom, _sshFrom),
        (StackKeys.CensusFrom, _censusFrom),
        (StackKeys.ClientsFrom, _clientsFrom),
        (StackKeys.RingFrom, _ringFrom),
        (StackKeys.SecurityGroupIds, _securityGroupIds),
        (StackKeys.WithoutToken, WithoutToken),
        (StackKeys.SshPublicKey, SshPublicKey),
        (StackKeys.SshPrivateKey, SshPrivateKey),
        (StackKeys.JumpHost, JumpHost),
        (StackKeys.JumpHostKey, JumpHostKey),
        (StackKeys.JumpHostPrivateKey, JumpHostPrivateKey),
        (StackKeys.LoginSecret, LoginSecret),
        (StackKeys.Backup, _backup),
        (StackKeys.BackupRegion, BackupRegion),
        (StackKeys.RestoreFrom, RestoreFrom),
        (StackKeys.RestoreTo, RestoreTo),
        (StackKeys.RestoreAsStoredAt, RestoreAsStoredAt),
        (StackKeys.RestoreKey, RestoreKey),
        (StackKeys.RestorePreparedXa, RestorePreparedXa),
        (StackKeys.LinkFrom, LinkFrom),
        (StackKeys.LinkPassword, LinkPassword),
        (StackKeys.LinkCa, LinkCa),
        (StackKeys.StandbyOf, StandbyOf),
        (StackKeys.StandbyKey, StandbyKey),
        (StackKeys.StandbyCluster, StandbyCluster),
        (StackKeys.AlarmsTo, AlarmsTo),
        (StackKeys.MaintenanceWindow, MaintenanceWindow),
        (StackKeys.ProtectData, ProtectData),
        (StackKeys.ResourceTags, _resourceTags),
        (StackKeys.NamePrefix, NamePrefix),
        (StackKeys.Owner, Owner),
        (StackKeys.AgentArchive, AgentArchive),
        (StackKeys.AcceptInterruption, AcceptInterruption),
        (StackKeys.WaitSeconds, WaitSeconds),
    ];
}
