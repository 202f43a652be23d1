using MySqlHa.Infra.Plan;
using Pulumi;

namespace MySqlHa.Infra.Components;

/// <summary>The nodes' current backup keys (<see cref="MemberSecret"/>).</summary>
internal sealed class BackupKey : ComponentResource
{
    /// <param name="first">Secret: the key that the stack made.</param>
    /// <param name="member">Index of the machine that is asked.</param>
    public BackupKey(
        string name, ClusterPlan plan, Output<string> first, Login login, IReadOnlyList<NodeMachine> machines, Output<int> member,
        ComponentResourceOptions? options = null)
        : base("mysqlha:infra:BackupKey", plan.Resource(name), options)
    {
        Now = MemberSecret.Read(plan.Resource($"{name}-now"), Steps.CurrentBackupKey(), first, login, machines, member, this);
        RegisterOutputs();
    }

    /// <summary>Secret: the text of the file that each node has.</summary>
    public Output<string> Now { get; }
}
