using MySqlHa.Infra.Plan;
using Pulumi;
using Remote = Pulumi.Command.Remote;

namespace MySqlHa.Infra.Components;

/// <summary>
/// Installs MySQL, the agent and its release on a machine. Running processes are not affected. The first node's installed agent makes the
/// cluster's secrets, so they follow in a second part: <see cref="Prepare"/>.
/// </summary>
internal sealed class Installation : ComponentResource
{
    private readonly ClusterPlan _plan;
    private readonly NodeMachine _machine;
    private readonly Release _release;

    /// <summary>Changes whenever this node's desired state does. A trigger for all its steps.</summary>
    private readonly Output<string> _change;

    /// <summary>The step after which the agent's program can be run.</summary>
    private readonly Remote.Command _staged;

    /// <summary>Null without a scratch volume.</summary>
    private readonly Remote.Command? _scratchMounted;

    /// <param name="bucket">Address of the stack's own bucket for backups; null: the stack has no bucket.</param>
    public Installation(
        NodeMachine machine, ClusterPlan plan, Release release, Input<AssetOrArchive> agent, Output<string>? bucket,
        ComponentResourceOptions? options = null)
        : base("mysqlha:infra:Installation", plan.Resource($"{machine.Node.Name}-installation"), options)
    {
        (_plan, _machine, _release) = (plan, machine, release);
        _change = Change.Of(plan.Resource($"{Node.Name}-release"), this, Steps.Fingerprint(plan, Node, release)).Id;
        var prepared = Ssh.PerChange(
            "prepare", machine.VolumeId.Apply(id => Steps.Prepare(plan, Node, id)), this, [], _change, machine.VolumeId);
        var copied = Ssh.Copy("agent", agent, release.Version, Paths.Upload(release.Version), this, [prepared]);
        var stage = Steps.Stage(plan, Node, release);
        var text = bucket?.Apply(to => stage.Replace(Backup.OwnBucket, to, StringComparison.Ordinal)) ?? Output.Create(stage);
        _staged = Ssh.PerChange("stage", plan.Settings.AgentYamlIsSecret ? Output.CreateSecret(text) : text, this, [copied], _change);
        if (machine.Scratch is { } scratch)
        {
            var mount = scratch.Id.Apply(id => Steps.Scratch(plan, Node, id));
            _scratchMounted = Ssh.PerChange("scratch-mount", mount, this, [prepared], _change, machine.VolumeId, scratch.Attachment.Id);
        }

        RegisterOutputs();
    }

    private PlannedNode Node => _machine.Node;

    private RemoteSteps Ssh => _machine.Ssh;

    /// <summary>A new key for the ring, made by the agent itself.</summary>
    public Output<string> NewRingKey() =>
        Ssh.Secret("ring-key", Steps.NewRingKey(_plan, _release.Version), null, this, [_staged], _plan.Settings.ProtectData);

    /// <summary>
    /// The primary's backup key on a standby, and otherwise a new key from the agent. Both resolve when the machine is ready. The new key
    /// is unprotected so that a production stack can disable backups. The nodes hold the authoritative key.
    /// </summary>
    public Output<string> FirstBackupKey() => _plan.Settings.Standby is { } standby
        ? Output.CreateSecret(_staged.Urn.Apply(_ => standby.Key))
        : Ssh.Secret("backup-key", Steps.NewBackupKey(_release.Version), null, this, [_staged]);

    /// <summary>A new token for the output pageUrl, made by the agent itself.</summary>
    public Output<string> NewPageToken() => Ssh.Secret("page-token", PageToken.New, null, this, [_staged]).Apply(text => text.Trim());

    /// <summary>Sends all that the agent needs for its start besides the release.</summary>
    /// <param name="clientNames">The names by which clients reach the cluster.</param>
    /// <param name="restore">The backups that this node restores before its first agent starts; null: none.</param>
    public PreparedNode Prepare(ClusterSecrets secrets, Output<IEnumerable<string>> clientNames, Restore? restore)
    {
        Resource[] installed = _scratchMounted is null ? [_staged] : [_staged, _scratchMounted];
        Resource[] withKeys = [.. installed, PutRingKey(secrets.RingKey), .. PutBackupKey(secrets.BackupKey, secrets.StoredBackupKey)];
        // A restore needs the ring key to ask the peers.
        Resource[] withData = restore is null ? withKeys : [.. withKeys, Restore(restore, withKeys)];
        return new PreparedNode(_machine, _release, _change, [.. withData, PutTokens(secrets.PageToken), PutClientNames(clientNames)]);
    }

    /// <summary>
    /// Unmounts a scratch volume that is no longer planned, once no agent uses it. Pulumi detaches the volume after all steps. A delete
    /// action on the mount step would prevent destroying a stack whose machines are unreachable.
    /// </summary>
    public void UnmountScratch(Resource rolledOut) =>
        _ = Ssh.PerChange("scratch-unmount", Steps.Scratch(_plan, Node, ""), this, [rolledOut], _change);

    /// <summary>
    /// Sends the key over standard input, never in arguments, the environment or a file that others can read. A machine gets the key once;
    /// its agent then follows the ring's key changes. Each rollout repairs a key file that is empty.
    /// </summary>
    private Remote.Command PutRingKey(Output<string> key) => Ssh.Once("ring-key", Steps.PutRingKey(Node), key, this, [_staged], _change);

    /// <summary>
    /// Installs the backup key in the same way as the ring key. A second step tells the agent which keys the stack has, so that a key
    /// which an operator adds encrypts no backup before the stack has read that key.
    /// </summary>
    /// <param name="key">Null: the cluster has no backups.</param>
    /// <param name="stored">The copy in Secrets Manager; null: there is none.</param>
    private Resource[] PutBackupKey(Output<string>? key, Resource? stored)
    {
        if (key is null)
        {
            return [];
        }

        var put = Ssh.Once("backup-key", Steps.PutBackupKey(Node), key, this, [_staged], _change);
        return [put, Ssh.PerInput("saved-backup-keys", Steps.ListSavedBackupKeys(Node), key, this, stored is null ? [put] : [put, stored])];
    }

    private Remote.Command Restore(Restore from, Resource[] after) =>
        Ssh.PerChange("restore", Output.CreateSecret(Steps.Restore(_plan, Node, _release.Version, from)), this, after);

    private Remote.Command PutTokens(Output<string> pageToken) =>
        Ssh.PerChange("tokens", pageToken.Apply(token => Steps.Tokens(_plan, Node, token)), this, [_staged], _change);

    /// <summary>The agent adds the names to mysqld's certificate at any time, but to its API's certificate only when it starts.</summary>
    private Remote.Command PutClientNames(Output<IEnumerable<string>> names) =>
        Ssh.PerChange("client-names", names.Apply(all => Steps.ClientNames(_plan, Node, all)), this, [_staged]);
}
