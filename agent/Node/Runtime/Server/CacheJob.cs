using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Configuration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Warming;

namespace MySqlHa.Runtime;

/// <summary>Keeps mysqld's cache across its restarts, and the leader's working set in the cache of each follower that may lead.</summary>
internal sealed class CacheJob(AgentOptions options, MysqldSetup setup, MysqldHost host, LoopPort loop)
{
    private static readonly TimeSpan Usual = TimeSpan.FromSeconds(30);
    private (CancellationToken Life, CachePublisher Publisher)? _saving;
    private (CancellationToken Life, CacheWarmer Warmer)? _warming;

    /// <summary>Twenty times as long as saving took, up to half an hour; at least a second for each 10,000 pages.</summary>
    public TimeSpan UntilSaving { get; private set => field = value > Usual ? value : Usual; } = Usual;

    /// <summary>At least a second for each 10 kB that came from the leader.</summary>
    public TimeSpan UntilWarming { get; private set => field = value > Usual ? value : Usual; } = Usual;

    private MemberView? Self => loop.View is { } view ? view.Member(view.Self) : null;

    /// <summary>A follower that is behind needs its disk for applying, and reading a damaged table could crash it.</summary>
    private MemberView? Leader => options is { WarmPercent: > 0, Tags.NoFailover: false }
        && Self is { Role: MemberRole.Follower, Voter: true, LagSeconds: <= 5, Defect: null, LoadsCache: false }
        && loop.View is { LeaderServes: true, Leader: { } leader } view ? view.Member(leader) : null;

    public Task<string> SaveAsync() => TryAsync(async life =>
    {
        if (_saving?.Life != life)
        {
            if (_saving is { } earlier)
            {
                await earlier.Publisher.DisposeAsync();
            }

            _saving = (life, new CachePublisher(setup.Agent, options.MysqldDirectory, life));
        }

        var begun = Stopwatch.GetTimestamp();
        var pages = await _saving!.Value.Publisher.SaveAsync(options.WarmPercent > 0 && loop.LeaseRuns() && loop.View?.Members.Length > 1);
        UntilSaving = TimeSpan.FromSeconds(Math.Max(Math.Min(Stopwatch.GetElapsedTime(begun).TotalSeconds * 20, 1800), pages / 10_000));
    });

    public Task<string> WarmAsync() => TryAsync(async life =>
    {
        if (Leader is { Address: var leader })
        {
            _warming = _warming?.Life == life ? _warming : (life, new CacheWarmer(setup.Agent, options.WarmPercent / 100.0, life));
            var access = setup.Peers.AccessTo(leader, setup.Accounts.Cloning);
            UntilWarming = TimeSpan.FromSeconds(await _warming!.Value.Warmer.RoundAsync(access, () => Leader is not null) / 10_000);
        }
    });

    /// <summary>Returns what went wrong, without MySQL's message, which may quote a key.</summary>
    private async Task<string> TryAsync(Func<CancellationToken, Task> work)
    {
        try
        {
            if (host.Server is not null && Self is { Role: not MemberRole.None })
            {
                await work(host.Life);
            }

            return "";
        }
        catch (DbException e)
        {
            return MysqlSession.IsServersAnswer(e) ? $"MySQL's error {MysqlDriver.ErrorNumber(e)}" : "";
        }
    }
}
