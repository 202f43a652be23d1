using Microsoft.Extensions.Logging;
using MySqlHa.Configuration;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Runtime;

/// <summary>The background jobs that run SQL on this node's mysqld. A round that the end of mysqld interrupts has not failed.</summary>
internal sealed class ServerJobs(AgentOptions options, NodeServices services, NodeCertificate certificate, LoopPort loop, ILogger logger)
{
    private static readonly Task<string> NothingToDo = Task.FromResult("");

    private MysqldHost Host => services.Host;

    private NotesJob Notes => services.Notes;

    /// <summary>The server with which this node leads; null: it does not lead.</summary>
    private LocalServer? Leader => loop.LeaseRuns() ? Host.Server : null;

    public IEnumerable<BackgroundJob> All()
    {
        var setup = services.Setup;
        var accounts = new AccountJob(setup, loop);
        var zones = new TimeZoneJob(setup.Options.Command, logger);
        var cache = new CacheJob(options, setup, Host, loop);
        var tools = new ToolSessionJob(Path.Combine(options.RunDirectory, "tool-logins"), Host, Notes, loop);
        var engines = new EngineJob(options.MysqldDirectory, loop);
        var flushes = new FlushJob(options, Host, loop, Notes.ReportFlushes);
        Notes.ReportFlushes(options.OneFlush ? new OneFlushState(InForce: false, "the agent is starting") : null);

        // An agent that adopts a leader has less than a lease for that, so work that is not urgent begins afterwards.
        var afterAdoption = options.Timing.Lease;
        return
        [
            Job("accounts", "update the cluster's accounts", Seconds(0.5), WhileLeading(accounts.CheckAsync)),
            Job("log-closing", "keep readers from the leader's log", Seconds(0.5), WhileLeading(AccountJob.KeepReadersOutAsync)),
            Job("read-locks", "check global read locks", Seconds(1), WhileLeading(accounts.EndReadLocksAsync)),
            Job("events", "update scheduled events", Seconds(1), WhileLeading(WhenWritable(new EventJob(loop).CheckAsync))),
            Job("engines", "list tables that asked for another engine", Seconds(1), WhileLeading(engines.CheckAsync)),
            Job("tool-sessions", "check the sessions of tools", () => tools.UntilNext, tools.CheckAsync),
            Job("clients", "check the client sessions", Seconds(1), WhileRunning(new ClientsJob(Notes, loop).CheckAsync)),
            Job("time-zones", "load the time zones", NotesPause, WhileLeading(WhenWritable(zones.CheckAsync))),
            Job("zone-changes", "check the time zones", Seconds(5), () => Notes.CheckZoneChangeAsync(Host.Server, Host.Life)),
            Job("log-readers", "list the log's readers", Seconds(5), () => Notes.CheckBinlogReadersAsync(Leader, Host.Life)),
            Job("client-file", "update client.cnf", NotesPause, () => Notes.CheckAsync(Host.Server, zones.LoadedNothing, Host.Life)),
            Job("statistics", "renew the statistics of statements", Seconds(5), WhileRunning(new LoadJob().CheckAsync)),
            Job("cache-saving", "save the list of cached pages", () => cache.UntilSaving, cache.SaveAsync),
            Job("cache-warming", "read the leader's working set", () => cache.UntilWarming, cache.WarmAsync),
            Job("receiver", "check the members' certificates", Seconds(1), new ReceiverJob(setup, Host, loop).CheckAsync),
            Job("certificate", "update mysqld's certificate", Seconds(1), new CertificateJob(setup, Host, certificate, loop).CheckAsync)
                with { FirstDelay = afterAdoption },
            new("flushes", "switch the flushes of commits", Seconds(1), stopping => TryAsync(flushes.CheckAsync).WaitAsync(stopping))
            {
                FirstDelay = afterAdoption,
                Stop = flushes.StopAsync,
            },
        ];
    }

    private static Func<TimeSpan> Seconds(double seconds) => () => TimeSpan.FromSeconds(seconds);

    private static BackgroundJob Job(string name, string purpose, Func<TimeSpan> pause, Func<Task<string>> work) =>
        new(name, purpose, pause, _ => TryAsync(work));

    private static async Task<string> TryAsync(Func<Task<string>> work)
    {
        try
        {
            return await work();
        }
        catch (Exception e) when (e is ObjectDisposedException or OperationCanceledException)
        {
            return ""; // the server is exiting; the next round sees its state
        }
    }

    private TimeSpan NotesPause() => TimeSpan.FromSeconds(Notes.IsAwaited ? 0.1 : 1);

    private Func<Task<string>> WhileRunning(Func<LocalServer, CancellationToken, Task<string>> work) =>
        () => Host.Server is { } server ? work(server, Host.Life) : NothingToDo;

    /// <summary>
    /// Runs the work on the server with which this node leads; does nothing if it does not lead. A new leader skips the first round,
    /// because clients and followers are logging in then.
    /// </summary>
    private Func<Task<string>> WhileLeading(Func<LocalServer, CancellationToken, Task<string>> work)
    {
        var leads = false;
        return () =>
        {
            var led = leads;
            leads = loop.LeaseRuns();
            return led && leads && Host.Server is { } server ? work(server, Host.Life) : NothingToDo;
        };
    }

    /// <summary>
    /// For work that commits. Until the epoch is established, clones of followers would wait for that commit. A standby gets the result
    /// from its primary.
    /// </summary>
    private Func<LocalServer, CancellationToken, Task<string>> WhenWritable(Func<LocalServer, CancellationToken, Task<string>> work) =>
        (server, life) => loop.View is { Established: true, Standby: not { ReadOnly: true } } ? work(server, life) : NothingToDo;
}
