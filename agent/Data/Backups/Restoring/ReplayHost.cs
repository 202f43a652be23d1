using System.Collections.Immutable;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Replication;
using MySqlHa.Supervision;

namespace MySqlHa.Backups;

/// <summary>
/// The private server of a restore. It is started again whenever the log was written with other <see cref="DataSettings"/>.
/// </summary>
internal sealed class ReplayHost(MysqldOptions options, ReplaySettings replay, MysqlAccount account)
    : IAsyncDisposable
{
    private const int LoginAttempts = 10;

    private (RunningMysqld Mysqld, ReplayServer Server, ImmutableSortedDictionary<string, string> Settings)? _running;

    /// <summary>How long the server may stand still before the replay fails. It may work for any time.</summary>
    public required TimeSpan Patience { get; init; }

    public ServerAccess Access =>
        new(PrivateMysqld.SocketOf(options), account.User, account.Password);

    /// <summary>Returns a server without relay logs.</summary>
    /// <param name="settings">Null: those that it has.</param>
    public async Task<ReplayServer> WithAsync(
        ImmutableSortedDictionary<string, string>? settings, CancellationToken cancellation)
    {
        if (_running is var (_, server, present))
        {
            _ = RestoreFailedException.Of(await server.ForgetSourceAsync(cancellation));
            if (settings?.SequenceEqual(present) != false)
            {
                return server;
            }

            await ShutDownAsync(cancellation);
        }

        settings ??= ImmutableSortedDictionary<string, string>.Empty;
        var own = options with
        {
            Settings = options.Settings.SetItems(settings.Where(s => DataSettings.Has(s.Key))),
            StartStatements = [.. BootstrapSql.RestoringAccount(account)],
        };
        var mysqld = await PrivateMysqld.StartAsync(own, replay, cancellation);
        var started = new ReplayServer(Access, () => ProcessUsage.WorkOf(mysqld.Pid), Patience);
        _running = (mysqld, started, settings);
        var loading = LoadForeignKeysAsync(mysqld, cancellation);
        await PrivateMysqld.WhileWorkingAsync(mysqld, loading, "opening the tables");
        return await WithAsync(null, cancellation);
    }

    public async Task ShutDownAsync(CancellationToken cancellation)
    {
        var exit = await PrivateMysqld.ShutDownAsync(_running!.Value.Mysqld, cancellation);
        if (exit.ExitCode != 0)
        {
            throw new RestoreFailedException(
                $"the restore's own mysqld did not shut down cleanly: {exit.Sentence}");
        }

        await DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (_running is var (mysqld, server, _))
        {
            _running = null;
            mysqld.Kill();
            _ = await mysqld.Exited;
            await server.DisposeAsync();
        }
    }

    /// <summary>These are the first logins. They can time out on an overloaded machine.</summary>
    private async Task LoadForeignKeysAsync(RunningMysqld mysqld, CancellationToken cancellation)
    {
        for (var attempt = 1; ; attempt++)
        {
            var outcome = await ForeignKeys.LoadAsync(Access, cancellation);
            var isUnanswered = outcome is Outcome<ImmutableArray<string>>.Unknown;
            var mayBeSlow = isUnanswered && !mysqld.Exited.IsCompleted;
            if (!mayBeSlow || attempt == LoginAttempts)
            {
                _ = RestoreFailedException.Of(outcome);
                return;
            }

            await Task.Delay(TimeSpan.FromSeconds(1), cancellation);
        }
    }
}
