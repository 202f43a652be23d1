using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using MySqlHa.Administration;
using MySqlHa.Configuration;
using MySqlHa.Connections;
using MySqlHa.Core;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Runtime;

/// <summary>
/// Regular work on the running server besides the core's effects: accounts, scheduled events and time zones on a leader, and the
/// certificate, the busy clients, the statistics, the cache and the notes on every server.
/// </summary>
internal sealed class ServerUpkeep(
    AgentOptions options, MysqldSetup setup, MysqldHost host, CertificateKeeper certificate, DeferredLoop loop, ILogger logger)
{
    private static readonly TimeSpan AccountsEvery = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LoadEvery = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan AwaitedEvery = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LogTimeout = TimeSpan.FromSeconds(30);
    private bool _anyBusy;
    private ImmutableArray<OpenRead> _reads = [];

    public ClientAuthority ClientAuthority { get; } = new(setup.Peers, () => loop.View, () => loop.Link);

    public NotesUpkeep Notes { get; } = new(options.ClientFile, setup, loop);

    /// <summary>The server with which this node leads; null: it does not lead.</summary>
    private LocalServer? Leader => loop.LeaseRuns() ? host.Server : null;

    /// <summary>Runs until cancelled.</summary>
    public Task RunAsync(CancellationToken cancellation)
    {
        var accounts = new AccountUpkeep(setup, loop);
        var zones = new TimeZoneUpkeep(setup.Options.Command, logger);
        var load = new LoadUpkeep();
        var events = new EventUpkeep(loop);
        var engines = new EngineUpkeep(options.MysqldDirectory, loop);
        var shown = new CertificateUpkeep(setup, host, certificate, loop);
        var cache = new CacheUpkeep(options, setup, host, loop);
        var tools = new ToolSessionUpkeep(Path.Combine(options.RunDirectory, "tool-logins"), host, Notes, loop);
        return Task.WhenAll(
            RepeatAsync(AccountsEvery, WhileLeading(accounts.CheckAsync), EffectLog.AccountsNotKept, cancellation),
            RepeatAsync(AccountsEvery, WhileLeading(AccountUpkeep.KeepReadersOutAsync), Failed("the log's readers"), cancellation),
            RepeatAsync(Every, WhileLeading(accounts.EndReadLocksAsync), EffectLog.ReadLocksNotKnown, cancellation),
            RepeatAsync(Every, WhileLeading(WhenWritable(events.CheckAsync)), EffectLog.EventsNotKept, cancellation),
            RepeatAsync(Every, WhileLeading(engines.CheckAsync), EffectLog.EnginesNotKnown, cancellation),
            RepeatAsync(() => tools.UntilNext, tools.CheckAsync, Failed("the sessions of tools"), cancellation),
            RepeatAsync(Every, ClientsAsync, Failed("the client sessions"), cancellation),
            RepeatAsync(NotesEvery, WhileLeading(WhenWritable(zones.CheckAsync)), Failed("the time zones"), cancellation),
            RepeatAsync(LoadEvery, () => Notes.CheckZoneChangeAsync(host.Server, host.Life), Failed("the time zones"), cancellation),
            RepeatAsync(LoadEvery, () => Notes.CheckBinlogReadersAsync(Leader, host.Life), Failed("the log's readers"), cancellation),
            RepeatAsync(
                NotesEvery, () => Notes.CheckAsync(host.Server, zones.LoadedNothing, host.Life), Failed("client.cnf"), cancellation),
            RepeatAsync(
                LoadEvery, () => host.Server is { } server ? load.CheckAsync(server, host.Life) : Task.FromResult(""),
                Failed("the statistics of statements"), cancellation),
            RepeatAsync(() => cache.UntilSaving, cache.SaveAsync, Failed("the list of cached pages"), cancellation),
            RepeatAsync(() => cache.UntilWarming, cache.WarmAsync, Failed("the leader's working set"), cancellation),
            RepeatAsync(Every, new ReceiverUpkeep(setup, host, loop).CheckAsync, Failed("the members' certificates"), cancellation),
            RepeatAsync(Every, WriteAuthorityAsync, Failed(ClientFile.Authority), cancellation),
            FlushesAsync(cancellation),
            CertificateAsync(shown, cancellation));
    }

    public void ReopenErrorLog()
    {
        if (host.Server is { } server)
        {
            _ = server.ReopenErrorLogAsync(ServerCalls.Within(LogTimeout, host.Life));
        }
    }

    private static Action<ILogger, string> Failed(string what) => (to, why) => NodeLog.CheckFailed(to, what, why);

    private Task<string> WriteAuthorityAsync()
    {
        ClientFile.WriteAuthority(options.ClientFile, ClientAuthority.Pem());
        return Task.FromResult("");
    }

    private TimeSpan NotesEvery() => Notes.IsAwaited ? AwaitedEvery : Every;

    /// <summary>If the query fails, the last result stays valid.</summary>
    private async Task<string> ClientsAsync()
    {
        if (host.Server is not { } server)
        {
            return "";
        }

        var outcome = await server.BusyClientsAsync(host.Life);
        if (outcome is Outcome<ImmutableArray<ServerSession>>.Done { Value: var busy } && (_anyBusy || !busy.IsEmpty))
        {
            _anyBusy = !busy.IsEmpty;
            if (busy.IsEmpty || loop.LeaseRuns())
            {
                _reads = [];
            }
            else if (await server.OpenReadsAsync(host.Life) is Outcome<ImmutableArray<OpenRead>>.Done { Value: var reads })
            {
                _reads = reads;
            }

            loop.PostOrWait(new ClientsNoted([.. busy.Select(ServerEffects.SessionOf)]) { Reads = _reads });
            await Notes.CheckBlockedTableAsync(Leader, busy, host.Life);
        }

        return "";
    }

    private async Task FlushesAsync(CancellationToken cancellation)
    {
        var flushes = new FlushUpkeep(options, host, loop, Notes.ReportFlushes);
        Notes.ReportFlushes(options.OneFlush ? new OneFlushState(InForce: false, "the agent is starting") : null);
        await Task.Delay(options.Timing.Lease, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!options.OneFlush && !host.Flushes.MayBeInForce)
        {
            return;
        }

        await RepeatAsync(Every, () => flushes.CheckAsync().WaitAsync(cancellation), Failed("the flushes of commits"), cancellation);
        await flushes.StopAsync();
    }

    private async Task CertificateAsync(CertificateUpkeep shown, CancellationToken cancellation)
    {
        // An agent that adopts a leader has less than a lease for that, and none of this is urgent.
        await Task.Delay(options.Timing.Lease, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await RepeatAsync(Every, shown.CheckAsync, EffectLog.CertificateNotKept, cancellation);
    }

    /// <summary>
    /// Runs the work on the server with which this node leads; does nothing if it does not lead. A new leader skips the first turn, because
    /// clients and followers are logging in then.
    /// </summary>
    private Func<Task<string>> WhileLeading(Func<LocalServer, CancellationToken, Task<string>> work)
    {
        var leads = false;
        return () =>
        {
            var led = leads;
            leads = loop.LeaseRuns();
            return led && leads && host.Server is { } server ? work(server, host.Life) : Task.FromResult("");
        };
    }

    /// <summary>
    /// For work that commits. Until the epoch is established, clones of followers would wait for that commit. A standby gets the result
    /// from its primary.
    /// </summary>
    private Func<LocalServer, CancellationToken, Task<string>> WhenWritable(Func<LocalServer, CancellationToken, Task<string>> work) =>
        (server, life) => loop.View is { Established: true, Standby: not { ReadOnly: true } } ? work(server, life) : Task.FromResult("");

    private Task RepeatAsync(TimeSpan every, Func<Task<string>> work, Action<ILogger, string> log, CancellationToken cancellation) =>
        RepeatAsync(() => every, work, log, cancellation);

    /// <param name="work">Does the work and returns what is wrong; empty: nothing. The same problem is logged once.</param>
    private async Task RepeatAsync(
        Func<TimeSpan> every, Func<Task<string>> work, Action<ILogger, string> log, CancellationToken cancellation)
    {
        await Task.Yield();
        var logged = "";
        while (!cancellation.IsCancellationRequested)
        {
            var problem = await ProblemAsync(work);
            if (problem.Length > 0 && problem != logged)
            {
                log(logger, problem);
            }

            logged = problem;
            await Watching.PauseAsync(every(), cancellation);
        }
    }

    private static async Task<string> ProblemAsync(Func<Task<string>> work)
    {
        try
        {
            return await work();
        }
        catch (Exception e) when (e is ObjectDisposedException or OperationCanceledException)
        {
            return ""; // the server is exiting; the next check reports its state
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return e.Message;
        }
    }
}
