using MySqlHa.Infra.Plan;
using Pulumi;

namespace MySqlHa.Infra.Components;

/// <summary>The rights of a standby's machines on the primary's bucket. The stack neither reads nor changes that bucket.</summary>
internal sealed class SharedBackups : ComponentResource
{
    private const string Name = "backups";

    public SharedBackups(ClusterPlan plan, string place, ComponentResourceOptions options)
        : base("mysqlha:infra:SharedBackups", plan.Resource(Name), options)
    {
        if (plan.Settings.Existing.InstanceProfile is { } profile)
        {
            Log.Info($"give the role of {profile} the rights on {place} in docs/aws/backups.md, 'A bucket that you have'", this);
            Address = Output.Create(place);
        }
        else
        {
            Role = new MachineRole(plan, Name, "backups, alarms and volumes", this);
            var rights = Role.Allow(Name, BackupRights.OfStandby(place, plan.Settings.Region), this);
            Address = rights.Id.Apply(_ => place);
        }

        RegisterOutputs();
    }

    /// <summary>Resolves once the machines have access.</summary>
    public Output<string> Address { get; }

    /// <summary>The role of the machines; null: they use an existing one.</summary>
    public MachineRole? Role { get; }
}
