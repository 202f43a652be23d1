using MySqlHa.Backups;
using MySqlHa.Configuration;
using MySqlHa.Core;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>Connects the backup loops to this node's server and core.</summary>
internal sealed class BackupNode(AgentOptions options, MysqldSetup setup, MysqldHost host, DeferredLoop loop) : IBackupNode
{
    public string Name => options.Name;

    public BackupSettings? Backup => options.Backup;

    public string Data => options.Data;

    public string MysqldDirectory => options.MysqldDirectory;

    public TimeSpan Heartbeat => options.Timing.Heartbeat;

    public ClusterView? View => loop.View;

    public MysqldOptions Mysqld => setup.WithCluster();

    public LocalServerAccess Agent => new(setup.Options.Socket, setup.Accounts.Agent.User, setup.Accounts.Agent.Password);

    public MysqlAccount Cloning => setup.Accounts.Cloning;

    public CancellationToken Life => host.Life;

    public CancellationToken AgentEnded => host.AgentEnded;

    public bool LeaseRuns() => loop.LeaseRuns();

    public void ReportEvent(Reason happened) => loop.PostOrWait(new AccountsNoted(happened));

    public void ReportActivity(string activity) => loop.Post(new ActivityNoted(activity));

    public void ReportConditions(string problem, string gap, BackupsStatus? status) =>
        loop.PostOrWait(new BackupsNoted(problem, gap, status));
}
