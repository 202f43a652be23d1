using System.Collections.Immutable;
using System.Data.Common;
using System.Globalization;
using System.Text.RegularExpressions;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Replication;

/// <summary>Facts about a server that are needed before its data is copied.</summary>
/// <param name="Version">Like '8.4.7'.</param>
/// <param name="Settings">The settings that a server needs to open the data.</param>
/// <param name="Unfit">Data that MySQL cannot copy, or that cannot be opened elsewhere; empty: none.</param>
public sealed record CopySource(
    string Version, ImmutableSortedDictionary<string, string> Settings, ImmutableArray<string> Unfit,
    ImmutableSortedDictionary<string, string> DataSettings);

/// <summary>
/// Copies the data of the running local server into a folder on the same machine (CLONE LOCAL). The server continues to work.
/// </summary>
public sealed partial class DataCopying(ServerAccess agent, MysqlAccount cloning) : IAsyncDisposable
{
    internal const string Rate = "clone_max_data_bandwidth";

    private const int MaxNames = 10;

    private const string Settings =
        """
        SELECT @@version AS version, @@lower_case_table_names AS lower_case_table_names, @@innodb_page_size AS innodb_page_size,
          @@innodb_data_file_path AS innodb_data_file_path
        """;

    // A file outside the data directory would be copied onto itself.
    private const string Elsewhere =
        """
        SELECT CONCAT(TABLESPACE_NAME, ' (in ', FILE_NAME, ')') AS name FROM information_schema.FILES
          WHERE FILE_TYPE = 'TABLESPACE' AND FILE_NAME LIKE '/%' ORDER BY 1
        """;

    private const string Encrypted = "SELECT NAME AS name FROM information_schema.INNODB_TABLESPACES WHERE ENCRYPTION = 'Y' ORDER BY 1";

    private const string Running = "SELECT ID AS id FROM information_schema.PROCESSLIST WHERE INFO LIKE 'CLONE LOCAL DATA%'";

    private readonly MysqlSession _control = new(agent);
    private readonly MysqlSession _clone = new(new ServerAccess(agent.Socket, cloning.User, cloning.Password));

    /// <summary>How long a copy may stand still. MySQL itself waits five minutes for DDL.</summary>
    internal TimeSpan Patience { get; init; } = TimeSpan.FromMinutes(10);

    public Task<Outcome<CopySource>> InspectAsync(CancellationToken cancellation) =>
        Outcomes.RunAsync(_control, ReadSourceAsync, cancellation);

    /// <summary>
    /// Returns when the copy is complete. The folder must not exist before. If the copy was cancelled or has failed, the server no longer
    /// works on it when this returns, and the caller has to delete the folder.
    /// </summary>
    /// <param name="directory">An absolute path that mysqld may write.</param>
    /// <param name="pace">See <see cref="CloneOrder.Pace"/>.</param>
    /// <param name="cancellation">Ends the copy.</param>
    public async Task<Outcome<Nothing>> RunAsync(string directory, Func<int, int, int> pace, CancellationToken cancellation)
    {
        var throttle = new CloneThrottle(pace) { KeepsLowerSetting = false };
        var watch = new CloneSupervisor(_control, throttle, Patience, _ => { });
        var outcome = await watch.RunAsync(ending => CloneAsync(directory, ending), cancellation);
        _ = await Outcomes.RunAsync(_control, throttle.RestoreAsync, Deadline());
        if (outcome is Outcome<Nothing>.Failed failed
            && failed.Sentence.Contains("Permission denied", StringComparison.Ordinal))
        {
            const string Remedy = "if the folder is newer than a confined server, restart mysqld";
            return failed with { Sentence = $"{failed.Sentence.TrimEnd('.')}; {Remedy}" };
        }

        return outcome;
    }

    /// <summary>Ends running copies, also those of an earlier agent. Done: none is running.</summary>
    public Task<Outcome<Nothing>> EndAsync() =>
        Outcomes.RunAsync(_control, connection => Kills.AllAsync(connection, Running), Deadline());

    /// <summary>Needed if an agent was killed that had changed the rate.</summary>
    public Task<Outcome<Nothing>> ResetRateAsync() =>
        Outcomes.ExecuteAsync(_control, $"SET GLOBAL {Rate} = DEFAULT", Deadline());

    public async ValueTask DisposeAsync()
    {
        await _control.DisposeAsync();
        await _clone.DisposeAsync();
    }

    /// <summary>
    /// For a private server on the copy: removes the address and password of its former leader, and returns all transactions that the data
    /// holds.
    /// </summary>
    public static async Task<Outcome<GtidSet>> SettleAsync(string socket, string user, CancellationToken cancellation)
    {
        await using var session = new MysqlSession(new ServerAccess(socket, user, ""));
        return await Outcomes.RunAsync(session, async connection =>
        {
            await connection.ExecuteAsync("RESET REPLICA ALL");
            return await ServerFacts.ExecutedAsync(connection);
        }, cancellation);
    }

    internal static async Task<Nothing> SetRateAsync(DbConnection connection, long rate)
    {
        var set = string.Create(CultureInfo.InvariantCulture, $"SET GLOBAL {Rate} = {rate}");
        await connection.ExecuteAsync(set);
        return default;
    }

    private static async Task<CopySource> ReadSourceAsync(DbConnection connection)
    {
        var row = await connection.RowAsync($"{Settings}, {DataSettings.Columns}");
        var unfit = ImmutableArray.CreateBuilder<string>();
        await NameAsync(Elsewhere, "files outside the data directory");
        await NameAsync(Encrypted, "encrypted tablespaces");
        var systemFiles = row.Text("innodb_data_file_path");
        if (systemFiles.Contains('/', StringComparison.Ordinal))
        {
            unfit.Add($"system files outside the data directory (innodb_data_file_path = {systemFiles})");
        }

        var version = VersionPattern().Match(row.Text("version")).Value;
        string[] names = ["lower_case_table_names", "innodb_page_size", "innodb_data_file_path"];
        var settings = names.ToImmutableSortedDictionary(n => n, row.Text, StringComparer.Ordinal);
        return new CopySource(version, settings, unfit.ToImmutable(), DataSettings.Of(row));

        async Task NameAsync(string query, string what)
        {
            var found = await connection.QueryAsync(query);
            if (found.Length > 0)
            {
                var first = string.Join(", ", found.Take(MaxNames).Select(r => r.Text("name")));
                var more = found.Length > MaxNames ? $" and {found.Length - MaxNames} more" : "";
                unfit.Add($"{what}: {first}{more}");
            }
        }
    }

    private async Task<Outcome<Nothing>> CloneAsync(string directory, CancellationToken cancellation)
    {
        if (cancellation.IsCancellationRequested)
        {
            var refusal = new ServerRefusal(RefusalReason.Busy, "The copy was cancelled before it began.");
            return new Outcome<Nothing>.Refused(refusal);
        }

        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var outcome = await Outcomes.RunAsync(_clone, async connection =>
        {
            try
            {
                await connection.ExecuteAsync(Statements.LimitLockWait);
                cancellation.ThrowIfCancellationRequested();
                await connection.ExecuteAsync($"CLONE LOCAL DATA DIRECTORY = {Sql.Quoted(directory)}");
                return default(Nothing);
            }
            finally
            {
                ended.SetResult();
            }
        }, cancellation);

        // A cancelled call leaves its statement on the server, where it may not have begun yet.
        bool IsLeftBehind() => cancellation.IsCancellationRequested && !ended.Task.IsCompleted;
        var timeout = Deadline();
        while (IsLeftBehind() && !timeout.IsCancellationRequested)
        {
            _ = await EndAsync();
            _ = await ended.Task.EndsWithinAsync(TimeSpan.FromMilliseconds(20), CancellationToken.None);
        }

        return outcome;
    }

    private static CancellationToken Deadline() => new CancellationTokenSource(TimeSpan.FromSeconds(20)).Token;

    [GeneratedRegex(@"\A[0-9]+\.[0-9]+\.[0-9]+")]
    private static partial Regex VersionPattern();
}
