using System.Globalization;
using MySqlHa.Backups;
using MySqlHa.Configuration;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Sessions;

namespace MySqlHa.Runtime;

/// <summary>Keeps the node's <see cref="MachineReport"/> up to date.</summary>
internal sealed class MachineJob(AgentOptions options, BackupJobs backups, ProxyHub proxies, LoopPort loop)
{
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan UpdatesEvery = TimeSpan.FromSeconds(15);
    private readonly PendingUpdates _updates =
        new("/run/reboot-required", Path.Combine(options.RunDirectory, "needs-reboot"), BootClock.BootId);

    private MachineReport? _reported;
    private RebootNeed? _need;
    private Instant _nextLook = Instant.Zero;

    /// <summary>The exit code at which the agent's service manager reboots the machine; null: it never does.</summary>
    public static int? RebootExitCode { get; } =
        byte.TryParse(Environment.GetEnvironmentVariable("MYSQLHA_REBOOT_EXIT_CODE"), CultureInfo.InvariantCulture, out var code)
        && code > 0 ? code : null;

    /// <summary>The updates of the host of a sandbox or a container are not this node's.</summary>
    private bool OwnsMachine => RebootExitCode is not null || options.Guard == GuardOwner.Service;

    public BackgroundJob Define() => new("machine", "check the machine's updates", () => Every, Check);

    private void Check()
    {
        if (OwnsMachine && BootClock.Now >= _nextLook)
        {
            _nextLook = BootClock.Now + UpdatesEvery;
            _need = _updates.Find(Outdated(), DateTimeOffset.UtcNow);
        }

        var report = new MachineReport
        {
            CanReboot = RebootExitCode is not null,
            Need = _need,
            Window = options.MaintenanceWindow?.ToString(),
            BacksUp = backups.IsBusy,
            ProxyRuns = proxies.OfThisNode().Count > 0,
        };
        if (report != _reported)
        {
            _reported = report;
            loop.PostOrWait(new MachineNoted(report));
        }
    }

    private IEnumerable<string> Outdated()
    {
        var view = loop.KnownView;
        var self = view.Member(view.Self);
        (string Process, string? Libraries)[] all =
        [
            ("mysqld", ReplacedLibraries.Of(self?.MysqldPid ?? 0)),
            ("the agent", ReplacedLibraries.Of(Environment.ProcessId)),
            ("the session proxy", proxies.OfThisNode().Select(p => p.Replaced).FirstOrDefault(names => names is not null)),
        ];
        var replaced = all.Where(one => one.Libraries is not null).GroupBy(one => one.Libraries, one => one.Process)
            .Select(users => $"replaced libraries in {string.Join(" and ", users)}: {users.Key}");
        return self?.TimeZonesChangedAt is null ? replaced : replaced.Append("mysqld may still use the old rules of changed time zones");
    }
}
