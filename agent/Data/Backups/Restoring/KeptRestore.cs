using System.Collections.Immutable;
using System.Text.Json;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>
/// Lets a repeated command go on with the data of a temporary server, without fetching or replaying again. A note beside the data says
/// that it is complete. The note is written after the script, so data is never changed twice, nor used half changed.
/// </summary>
/// <param name="directory">That of the <see cref="RestoreRun"/>.</param>
/// <param name="source">All that the data depends on, besides the moment and the script.</param>
/// <param name="moment">The moment as the operator has typed it.</param>
/// <param name="script">Changes the data after the replay; null: nothing does.</param>
public sealed class KeptRestore(string directory, string source, string moment, MaskScript? script = null)
{
    /// <summary>For this long, a repeated "latest" means the same moment. The next run of a nightly job gets a new one.</summary>
    private static readonly TimeSpan SameMoment = TimeSpan.FromHours(12);

    private string NotePath => RestoreFolder.NoteOf(directory);

    private string Purpose => SchemaMark.Hash(source, script?.Hash ?? "");

    /// <summary>Tells the data in a directory from that of any other restore; null: there is no complete data.</summary>
    public static string? IdIn(string directory) => NoteIn(directory)?.Id;

    /// <summary>Returns the moment of the kept data in place of one that moves with the clock.</summary>
    public RestorePoint PointFor(RestorePoint asked)
    {
        var mayMove = asked is RestorePoint.Latest or RestorePoint.AtTime;
        return mayMove && Read() is { } note && note.Moment == moment && DateTime.UtcNow - File.GetLastWriteTimeUtc(NotePath) < SameMoment
            ? new RestorePoint.AtSet(note.Transactions)
            : asked;
    }

    /// <summary>The <see cref="IdIn"/> if the kept data is what this plan would restore; otherwise null.</summary>
    public string? IdFor(RestorePlan plan) => For(plan)?.Id;

    internal KeptNote? For(RestorePlan plan) => Read() is { } note && note.Transactions.Equals(plan.Transactions) ? note : null;

    /// <summary>Runs the script on the replayed data, and writes the note.</summary>
    internal async Task CompleteAsync(
        ServerAccess restored, RestorePlan plan, IEnumerable<TableName> renumbered, List<string> remarks, CancellationToken cancellation)
    {
        if (script is not null)
        {
            await script.RunAsync(restored, cancellation);
        }

        // This server does not flush its commits, and is ended by a kill.
        await using var server = new TableReader(restored, cancellation);
        _ = await server.RunAsync("FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS");
        var note = new KeptNote($"{Guid.NewGuid():N}", Purpose, moment, plan.Transactions, [.. renumbered], [.. remarks]);
        SecretFile.Replace(NotePath, JsonSerializer.Serialize(note, BackupJson.Default.KeptNote));
    }

    /// <summary>The time for a repetition counts from the interruption.</summary>
    internal void NoteInterruption()
    {
        if (File.Exists(NotePath))
        {
            File.SetLastWriteTimeUtc(NotePath, DateTime.UtcNow);
        }
    }

    private KeptNote? Read() => NoteIn(directory) is { } note && note.Purpose == Purpose ? note : null;

    private static KeptNote? NoteIn(string directory)
    {
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllBytes(RestoreFolder.NoteOf(directory)), BackupJson.Default.KeptNote);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            return null;
        }
    }
}

/// <param name="Purpose">A hash of the source and the script.</param>
/// <param name="Remarks">What the replay has noted for the operator.</param>
internal sealed record KeptNote(
    string Id, string Purpose, string Moment, GtidSet Transactions, ImmutableArray<TableName> Renumbered, ImmutableArray<string> Remarks);
