using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.SqlText;
using MySqlHa.Supervision;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>
/// Collects the tables whose rows a replay numbers; see <see cref="NumberedRows"/>. A plan knows only some of them: it reads few
/// objects, and the head of each names only its last such statement.
/// </summary>
internal sealed class NumberedTables
{
    private readonly Numberings _numberings = new(NumberingState.Unknown);
    private readonly NumberingLog _log;
    private readonly HashSet<GtidSet> _read = [];

    /// <param name="replayed">Other transactions of an object are not applied.</param>
    private NumberedTables(GtidSet replayed) =>
        _log = new NumberingLog(_numberings) { Counts = transaction => replayed.Contains(transaction) && _read.Add(transaction) };

    /// <summary>Those that the cluster had set aside are left out.</summary>
    public List<TableName> Tables =>
        [.. _numberings.Unproved.Where(one => !one.IsAside).Select(one => one.Table).OrderBy(table => $"{table}", StringComparer.Ordinal)];

    /// <param name="restored">Has the data of the base copy.</param>
    public static async Task<NumberedTables> BeginAsync(ServerAccess restored, GtidSet replayed, CancellationToken cancellation)
    {
        var numbered = new NumberedTables(replayed);
        if (!replayed.IsEmpty)
        {
            await using var server = new TableReader(restored, cancellation);
            var keys = await OrFailAsync(() => TableKeys.ReadAsync(server, new HashSet<TableName>()));
            numbered._numberings.EndListing(keys.Keyless, [], keys.IgnoresCase);
        }

        return numbered;
    }

    public void Add(LogObject log)
    {
        if (log.Head.Part is null)
        {
            _log.ReadReplayed(log.Events);
        }
        else
        {
            _numberings.WrittenAnywhere();
        }
    }

    /// <summary>Renames the tables, so that no application uses their ids unasked. Returns a note for each.</summary>
    public async Task<List<string>> SetAsideAsync(ServerAccess restored, CancellationToken cancellation)
    {
        var notes = new List<string>();
        await using var server = new TableReader(restored, cancellation);
        foreach (var table in Tables)
        {
            var aside = await OrFailAsync(async () =>
            {
                _ = await server.RunAsync("SET SESSION sql_log_bin = 0");
                return await TableKeys.SetAsideAsync(server, table);
            });
            notes.AddRange(aside is null ? [] : [PlainText.OneLine(
                $"{table} is restored as {aside}, because its rows were numbered after the base copy, and may have other ids than in"
                + " the cluster. Restore a moment after the next base copy, or rename it to accept these ids")]);
        }

        return notes;
    }

    private static async Task<T> OrFailAsync<T>(Func<Task<T>> work) =>
        RestoreFailedException.Of(await Outcomes.OfAsync(work, () => "the tables without a key"));
}
