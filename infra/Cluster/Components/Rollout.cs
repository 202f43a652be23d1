using MySqlHa.Infra.Plan;
using Pulumi;
using Remote = Pulumi.Command.Remote;

namespace MySqlHa.Infra.Components;

/// <summary>
/// Activates each node's release, one node at a time. The first round skips the leader. The second round updates the remaining nodes, with
/// a switchover, and waits for every node. Both rounds cover all nodes because the leader is known only at run time. A failed step stops
/// the rollout, and the next up resumes there. A first installation works the same way, without a switchover.
/// MySQL's version changes last, because that needs the new agent on all members.
/// </summary>
internal sealed class Rollout : ComponentResource
{
    /// <param name="image">The image of new machines.</param>
    public Rollout(
        string name, ClusterPlan plan, IReadOnlyList<PreparedNode> nodes, Input<string> image,
        ComponentResourceOptions? options = null)
        : base("mysqlha:infra:Rollout", plan.Resource(name), options)
    {
        var first = nodes[0];
        var members = Steps.Members(plan, first.Release.Version);
        // Recorded before a new node joins, so that a revert removes the member before its machine.
        var membersChange = Change.Of(plan.Resource("members"), this, Release.Hash(members));
        Resource[] before = [membersChange, .. nodes.SelectMany(node => node.Steps)];
        if (plan.Settings.AcceptsInterruption)
        {
            // Every machine has the new release staged by now, and no new agent starts before all older ones have stopped.
            var staged = before;
            before =
            [
                .. nodes.Select(node =>
                    node.Machine.Ssh.PerChange("stop-older", Steps.StopOlder(plan, node.Machine.Node), this, staged, node.Change)),
            ];
        }

        foreach (var node in nodes)
        {
            var step = Steps.ActivateOnFollower(plan, node.Machine.Node, node.Release);
            before = [node.Machine.Ssh.PerChange("first-round", step, this, before, node.Change)];
        }

        foreach (var node in nodes)
        {
            var step = Steps.ActivateOnLeader(plan, node.Machine.Node, node.Release);
            before = [node.Machine.Ssh.PerChange("second-round", step, this, before, node.Change)];
        }

        Members = first.Machine.Ssh.PerChange("members", members, this, before, membersChange.Id);
        Password = first.Machine.Ssh.Secret(
            "password", Shell.Runner, Steps.ReadPassword(plan), this, [Members], of: nodes.Select(node => node.Machine.VolumeId));
        before = [Members];
        foreach (var node in nodes.Where(_ => plan.Settings.MysqlVersion is not null))
        {
            before = [node.Machine.Ssh.PerChange("mysql-version", Steps.Upgrade(plan, node.Machine.Node), this, before, node.Change)];
        }

        // Any new machine may have another version of MySQL.
        object[] machines = [.. nodes.SelectMany(node => new[] { node.Machine.InstanceId, node.Change })];
        var newer = first.Machine.Ssh.PerChange("newer-mysql", image.Apply(id => Steps.Newer(plan, id)), this, before, machines);
        NewerMysql = newer.Stdout.Apply(text => text.Trim());
        RegisterOutputs();
    }

    /// <summary>The step after which as many nodes vote as planned, and only planned nodes are members.</summary>
    public Remote.Command Members { get; }

    /// <summary>Names an available MySQL update, and nodes that run another version than planned; empty if there are none.</summary>
    public Output<string> NewerMysql { get; }

    /// <summary>Secret: the password of the client account.</summary>
    public Output<string> Password { get; }
}
