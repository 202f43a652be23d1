using Microsoft.Extensions.Logging;
using MySqlHa.Configuration;
using MySqlHa.Core;
using MySqlHa.Linux;
using MySqlHa.Notifications;
using MySqlHa.Supervision;
using MySqlHa.Transport;

namespace MySqlHa.Runtime;

/// <summary>Lists the background jobs that begin with the loop. <see cref="AgentRunner"/> adds those of the objects that it owns.</summary>
internal static class NodeJobs
{
    public static IEnumerable<BackgroundJob> All(
        AgentOptions options, NodeServices services, NodeCertificate certificate, ProxyHub proxies, LoopPort loop, ILogger logger) =>
    [
        new DiskSpaceJob(options.Data, DataDisk.Measure, services.Reserve, loop.PostOrWait).Define(),
        DataSizeJob.Define(options.MysqldDirectory, loop.PostOrWait),
        ErrorLogJob.Define(services.Setup.Options.ErrorLog, services.Host),
        new MachineJob(options, services.Backups, proxies, loop).Define(),
        new ProgressJob(services.Setup, services.Host, services.Data, services.Standby, loop).Define(),
        new UpgradeCheckJob(options, services.Setup, services.Backups, loop).Define(),
        new RecordJob(services.Node, loop).Define(),
        new("oom-kills", "read the kernel's kills for memory", () => OomKills.Every, () => services.Host.OomKills.Look(BootClock.Now)),
        new("system-certificates", "read the system's certificates", () => TimeSpan.FromSeconds(5), SystemCertificates.Refresh),
        new("relay-logs", "keep the relay logs", () => TimeSpan.FromSeconds(0.2), () => services.ProxyAnswers.Evidence.Keep(always: false)),
        new("stored-code", "follow the changes of stored code", () => TimeSpan.FromSeconds(1), services.ProxyAnswers.FollowCode),
        new("client-ca", $"write {ClientFile.Authority}", () => TimeSpan.FromSeconds(1),
            () => ClientFile.WriteAuthority(options.ClientFile, services.ClientAuthority.Pem())),
        .. new ServerJobs(options, services, certificate, loop, logger).All(),
        .. services.History.Jobs(),
        .. services.Backups.Jobs(),
        .. services.Audit.Jobs(),
        .. services.ProxyNotes is { } notes ? [notes.Job()] : Array.Empty<BackgroundJob>(),
        .. services.Standby.Jobs(),
        .. services.Verifier.Jobs(),
        .. Hooks(options, loop, logger),
    ];

    private static IEnumerable<BackgroundJob> Hooks(AgentOptions options, LoopPort loop, ILogger logger)
    {
        if (options.Hooks is not { } settings)
        {
            return [];
        }

        var hooks = new HookRunner(
            new HookOptions(settings.Directory, settings.Timeout, settings.SuitabilityEvery), loop.History, () => loop.KnownView, logger);
        return
        [
            hooks.EventsJob(),
            hooks.SuitabilityJob(s => loop.Post(new SuitabilityNoted(s.Suitable ? "" : $"not suitable to lead: {s.Problem}", s.Priority))),
        ];
    }
}
