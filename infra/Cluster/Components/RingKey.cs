using MySqlHa.Infra.Plan;
using Pulumi;

namespace MySqlHa.Infra.Components;

/// <summary>The current ring key (<see cref="MemberSecret"/>).</summary>
internal sealed class RingKey : ComponentResource
{
    /// <param name="first">Secret: the key that the stack made.</param>
    /// <param name="member">Index of the machine that is asked.</param>
    public RingKey(
        string name, ClusterPlan plan, Output<string> first, Login login, IReadOnlyList<NodeMachine> machines, Output<int> member,
        ComponentResourceOptions? options = null)
        : base("mysqlha:infra:RingKey", plan.Resource(name), options)
    {
        Now = MemberSecret.Read(plan.Resource($"{name}-now"), Steps.CurrentRingKey(), first, login, machines, member, this);
        RegisterOutputs();
    }

    /// <summary>Secret. During a rotation, all keys that the member accepts.</summary>
    public Output<string> Now { get; }
}
