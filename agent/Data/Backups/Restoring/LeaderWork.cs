using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>Runs work on the leader, and from its beginning on the next one. So the work has to find out what is done already.</summary>
internal sealed class LeaderWork(FindLeader find)
{
    private const int SchemaDenied = 1044, AccessDenied = 1045, OptionPrevents = 1290, Interrupted = 1317;

    /// <summary>Until then, a failed login is no change of leader: the address, the certificate or the account may be wrong.</summary>
    private bool _wasReached;

    /// <summary>The work writes nothing, so a read-only leader will do, as in a standby.</summary>
    public bool OnlyReads { get; init; }

    /// <summary>Throws what the work throws, and a passing <see cref="RestoreFailedException"/> if there is no leader any more.</summary>
    /// <param name="work">Gets a session, and a token that also ends with its server's leadership.</param>
    public async Task RunAsync(Func<TableReader, CancellationToken, Task> work, CancellationToken cancellation)
    {
        var why = "no server accepts writes";
        var deaths = 0;
        for (var attempt = 0; attempt < LeaderSearch.MaxAttempts; attempt++)
        {
            ServerAccess? access = null;
            var patience = _wasReached ? LeaderSearch.Patience : LeaderSearch.ShortPatience;
            if (!await find.ReachAsync(patience, found => IsReadyAsync(access = found), cancellation))
            {
                break;
            }

            using var leads = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            var trying = TryAsync(access!, leads.Token);
            try
            {
                await find.WatchAsync(access!.Remote, trying, leads.Cancel, cancellation);
            }
            finally
            {
                await ((Task)trying).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            if (await trying)
            {
                return;
            }

            var (host, port) = access.Remote!.Value;
            if (await LeaderSearch.HasDiedAsync(host, port, cancellation) && ++deaths == LeaderSearch.MaxDeaths)
            {
                cancellation.ThrowIfCancellationRequested();
                const string Why = "two servers have died during this work, which may be the cause; read the error log of the last one";
                throw new RestoreFailedException($"{Why}, {host}") { IsPassing = true };
            }
        }

        var sentence = $"the leader cannot be reached: {why.TrimEnd('.')}; see 'mysqlha explain', and check the way to its MySQL port";
        throw new RestoreFailedException(sentence) { IsPassing = true };

        async Task<bool> IsReadyAsync(ServerAccess access)
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            limit.CancelAfter(LeaderSearch.ShortPatience);
            await using var server = new TableReader(access, limit.Token);
            try
            {
                var state = await server.RowAsync("SELECT @@read_only AS closed");
                _wasReached = true;
                return OnlyReads || !state.Flag("closed");
            }
            catch (Exception e) when (IsLost(e) && (_wasReached || e is OperationCanceledException))
            {
                Note(e);
                return false;
            }
        }

        async Task<bool> TryAsync(ServerAccess access, CancellationToken leads)
        {
            await using var leader = new TableReader(access, leads) { LimitsScans = false };
            try
            {
                await work(leader, leads);
                return true;
            }
            catch (Exception e) when (IsLost(e) || e is RefusedException)
            {
                // A refusal may quote the error of a server that has become read-only.
                if (!IsLost(e) && await StillLeadsAsync(leader))
                {
                    throw;
                }

                Note(e);
                return false;
            }
        }

        void Note(Exception e)
        {
            cancellation.ThrowIfCancellationRequested();
            why = e is OperationCanceledException ? "it does not answer" : e.Message;
        }
    }

    private static bool IsLost(Exception e) => e switch
    {
        DbException error => MysqlDriver.ErrorNumber(error) switch
        {
            OptionPrevents or Interrupted => true,
            SchemaDenied or AccessDenied => false,
            _ => !MysqlSession.IsServersAnswer(e),
        },
        RefusedException refused => refused.Refusal.Reason is RefusalReason.NotInForce or RefusalReason.ReadOnly,
        _ => e is OperationCanceledException || MysqlDriver.IsFailure(e),
    };

    private static async Task<bool> StillLeadsAsync(TableReader server)
    {
        try
        {
            return !(await server.RowAsync("SELECT @@read_only AS closed")).Flag("closed");
        }
        catch (Exception e) when (IsLost(e))
        {
            return false;
        }
    }
}
