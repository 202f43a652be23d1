using MySqlHa.Infra.Census;
using MySqlHa.Tests.Infra.Cli;
using MySqlHa.Tests.Infra.Stacks;
using Pulumi;
using Real = MySqlHa.Provisioning;

#pragma warning disable IDE0130 // in the namespace of the documented program, this type hides the component
namespace Orders;

/// <summary>Gives the real component a built agent, and a census that does not connect to the addresses that moto invents.</summary>
internal sealed class MySqlCluster
{
    private readonly Real.MySqlCluster _real;

    public MySqlCluster(string name, Real.MySqlClusterArgs args)
    {
        args.AgentArchive = ProgramRun.Archive;
        _real = new Real.MySqlCluster(name, args, (ICensus)Unbooted.Census(typeof(ICensus)));
    }

    public Output<string> LeaderIp => _real.LeaderIp;

    public Output<string> SshPrivateKey => _real.SshPrivateKey;

    public Output<string> AdminPassword => _real.AdminPassword;

    public Output<string> BackupBucket => _real.BackupBucket;

    public Output<string> BackupKey => _real.BackupKey;

    public Output<string> MonthlyCost => _real.MonthlyCost;

    public Output<int> MonthlyUsd => _real.MonthlyUsd;
}
