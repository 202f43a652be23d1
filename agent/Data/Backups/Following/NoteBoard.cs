using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>What a cluster tells its primary or its standbys. No decision about writes depends on it.</summary>
/// <param name="Root">See <see cref="StandbyRecord.Root"/>.</param>
/// <param name="Status">Of a standby.</param>
/// <param name="Login">Of a primary.</param>
public sealed record ClusterNote(
    string Root, DateTimeOffset At, StandbyStatus? Status = null, SharedLogin? Login = null)
{
    /// <summary>Of a primary; null: its agent is of a release up to 0.5.0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SideSettings? Settings { get; init; }

    /// <summary>Of a primary; null: its agent is of a release up to 0.6.0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public StopWordList? StopWords { get; init; }

    /// <summary>What verifies its servers, and a primary's standbys, as PEM; null: its agent is of a release up to 0.6.0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Authority { get; init; }
}

/// <summary>The application's account, for the client.cnf of standbys.</summary>
public sealed record SharedLogin(string User, string Salt, string Password)
{
    public override string ToString() => User;
}

/// <summary>The newest note of one cluster, 'note/SECONDS' in its backups. Objects cannot change, so each note replaces the last.</summary>
public sealed class NoteBoard
{
    /// <summary>A cluster that runs posts a note at least this often.</summary>
    public static readonly TimeSpan Renewal = TimeSpan.FromMinutes(5);

    /// <summary>A versioned bucket lists slowly across deleted objects, so a list begins after this name.</summary>
    private string? _after;
    private ClusterNote? _newest;

    /// <summary>Null: there is none.</summary>
    public async Task<ClusterNote?> ReadAsync(BackupVault vault, CancellationToken cancellation)
    {
        var last = await ListRecentAsync(vault, cancellation).LastOrDefaultAsync(cancellation);
        if (last is null && _newest is null)
        {
            var all = vault.ListAsync(ObjectNames.Notes, "", cancellation);
            last = await all.LastOrDefaultAsync(cancellation);
        }

        if (last is null)
        {
            return _newest;
        }

        var note = await vault.ReadJsonAsync(last.Name, BackupJson.Default.ClusterNote, cancellation);
        if (note is not null)
        {
            _after = last.Name;
            _newest = note;
        }

        return _newest;
    }

    /// <summary>The previous note stays for a reader that has just listed it.</summary>
    public async Task PostAsync(BackupVault vault, ClusterNote note, CancellationToken cancellation)
    {
        var earlier = await ListRecentAsync(vault, cancellation).ToListAsync(cancellation);
        var lastNumber = earlier is [.., var last] ? NumberOf(last) : 0;
        var content = JsonSerializer.SerializeToUtf8Bytes(note, BackupJson.Default.ClusterNote);
        var number = Math.Max(lastNumber + 1, DateTimeOffset.UtcNow.ToUnixTimeSeconds());
        await vault.WriteAsync(ObjectNames.Note(number), content, cancellation);
        foreach (var old in earlier.SkipLast(1))
        {
            await vault.DeleteAsync(old.Name, cancellation);
            _after = old.Name;
        }
    }

    private static long NumberOf(StoredObject note) =>
        long.TryParse(note.Name[ObjectNames.Notes.Length..], CultureInfo.InvariantCulture, out var n)
            ? n
            : throw new BackupDamagedException(note.Name, "is not the name of a note; delete it");

    private IAsyncEnumerable<StoredObject> ListRecentAsync(
        BackupVault vault, CancellationToken cancellation)
    {
        var recent = DateTimeOffset.UtcNow - (Renewal * 12);
        var after = _after ?? ObjectNames.Note(recent.ToUnixTimeSeconds());
        return vault.ListAsync(ObjectNames.Notes, after, cancellation);
    }
}
