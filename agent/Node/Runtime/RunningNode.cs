using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using MySqlHa.Administration;
using MySqlHa.Auditing;
using MySqlHa.Backups;
using MySqlHa.Configuration;
using MySqlHa.Connections;
using MySqlHa.Core;
using MySqlHa.Linking;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Standby;
using MySqlHa.Supervision;
using MySqlHa.Verification;

namespace MySqlHa.Runtime;

/// <summary>Connects the loops of backups, checks, the link, standbys and the audit to this node's server and core.</summary>
internal sealed class RunningNode(AgentOptions options, MysqldSetup setup, MysqldHost host, LoopPort loop, ILogger logger)
    : IStandbyNode, IVerifiedNode, ILinkNode, IAuditedNode
{
    public string Name => options.Name;

    public BackupSettings? Backup => options.Backup;

    public string Data => options.Data;

    public string MysqldDirectory => options.MysqldDirectory;

    public string StateDirectory => options.StateDirectory;

    public string RunDirectory => options.RunDirectory;

    public bool ServerAnswers => host.Server is not null;

    public string ArchiveDirectory => options.ArchiveDirectory;

    public string ErrorLog => setup.Options.ErrorLog;

    public double CheckShare => options.CheckPercent / 100.0;

    public bool HasFixedCheckShare => options.HasCheckPercent;

    public TimeSpan Heartbeat => options.Timing.Heartbeat;

    public ClusterView? View => loop.View;

    public MysqldOptions Mysqld => setup.WithCluster();

    public ServerAccess Agent => setup.Agent;

    public MysqlAccount Cloning => setup.Accounts.Cloning;

    public MysqlAccount OnSource => setup.Accounts.OnSource(loop.View!.ClusterId);

    public MysqlAccount WayBack => setup.Accounts.WayBack;

    public string Authority => setup.Peers.Authority;

    public string ClientUser => options.ClientUser;

    public CancellationToken Life => host.DataLife;

    public CancellationToken AgentEnded => host.AgentEnded;

    public StandbyRecord? Standby => loop.Standby;

    public TimeSpan ReaderPatience => options.ReaderPatience;

    public IReadOnlyList<string> OwnAccounts => BootstrapSql.Statements(setup.Accounts.All(loop.View!.Self) with { Application = null });

    public ImmutableSortedDictionary<string, string> SettingsInFile { get; } = SettingValues.Empty.SetItems(
        from setting in options.Settings
        let name = ClusterWideSettings.Bare(setting.Key)
        where SettingRules.IsForAll(name) || SettingsRecord.DecidesResults(name)
        select KeyValuePair.Create(name, setting.Value));

    public SettingsRecord Record => View?.Configuration is { } cluster
        ? new(cluster.Defaults, SettingValues.Ordered(cluster.Settings).SetItems(SettingsInFile))
        : new(SettingValues.Empty, SettingsInFile);

    public Task<OperatorAnswer> AskAsPrimaryAsync(OperatorRequest request, CancellationToken cancellation) =>
        loop.AskAsync(request, new Caller("primary", Caller.Admin, options.Name), refused: null, cancellation);

    public MysqlAccount ApplicationWith(ApplicationPassword password) => password.AccountOf(setup.WantedAccounts(loop));

    public InheritedLogin Seal(string salt, string password) => setup.Accounts.Seal(salt, password);

    public Func<GtidSet, bool> HasNumbered { get; set; } = _ => true;

    public ILeaderStopWords StopWords { get; set; } = null!;

    public Func<CancellationToken, Task<ImmutableArray<TableStopWords>>> LackingStopWords =>
        cancellation => StopWordChecks.LackingAsync(this, cancellation);

    public ServerAccess AccessTo(NodeAddress member) => setup.Peers.AccessTo(member, Cloning);

    public bool HasServerProcess() => MysqldProcess.ProgressOfStart(setup.Options) is not null;

    public bool LeaseRuns() => loop.LeaseRuns();

    public Task<OperatorAnswer> AskAsync(OperatorRequest request, CancellationToken cancellation) =>
        loop.AskAsync(request, new Caller(Name, Caller.Reader, ""), refused: null, cancellation);

    public void ReportEvent(Reason happened) => loop.PostOrWait(new EventRaised(happened));

    public void ReportActivity(string activity) => loop.Post(new ActivityNoted(activity));

    public void ReportConditions(string problem, string gap, BackupsStatus? status) =>
        loop.PostOrWait(new BackupsNoted(problem, gap, status));

    public void ReportDefect(DataDefect defect) => loop.PostOrWait(new DefectFound(defect));

    public void ReportDamageGone() => loop.PostOrWait(new DamageGone());

    public void ReportChecks(DataChecks checks) => loop.PostOrWait(new ChecksNoted(checks));

    public void ReportFailure(string check, string why) => NodeLog.JobFailed(logger, $"check {check}", why);
}
