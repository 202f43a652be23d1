using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>Gives the full-text tables of a base copy and a replay the stop words that they had in the cluster.</summary>
internal sealed class RestoredStopWords
{
    private readonly Dictionary<TableName, TableStopWords> _recorded = [];

    public void Add(IEnumerable<TableStopWords>? recorded)
    {
        foreach (var one in recorded ?? [])
        {
            _recorded[one.Table] = one;
        }
    }

    /// <summary>Returns a note for each table that keeps other words, as when the table with their list was dropped.</summary>
    public async Task<List<string>> RebuildAsync(ServerAccess restored, CancellationToken cancellation)
    {
        var notes = new List<string>();
        foreach (var wanted in _recorded.Values)
        {
            await using var server = new TableReader(restored, cancellation) { LimitsScans = false };
            var outcome = await Outcomes.OfAsync(() => StopWords.RebuildUnloggedAsync(server, wanted), () => "a rebuild");
            cancellation.ThrowIfCancellationRequested();
            notes.AddRange(outcome is Outcome<Nothing>.Done ? [] : [PlainText.OneLine(
                $"{wanted.Table} has other stop words than in the cluster ({wanted.Words});"
                + " choose them in a session, and run ALTER TABLE … FORCE there")]);
        }

        return notes;
    }
}
