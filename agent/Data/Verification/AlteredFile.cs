using System.Diagnostics;
using System.Text.Json;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Verification;

/// <summary>Keeps a long <see cref="AlteredQueue"/> across restarts of the agent. A short one is in the ledger's list anyway.</summary>
internal sealed class AlteredFile(string path)
{
    /// <summary>The rest after each write, as a multiple of its time.</summary>
    private const int Rest = 20;

    private long _savedVersion = -1;
    private long _notBefore;

    /// <param name="reported">The ledger is saved more often, and an older agent keeps only that.</param>
    public List<QueuedTable> Read(DataChecks reported)
    {
        var listed = reported.Altered.Select(altered => new QueuedTable(altered));
        return reported.Unlisted == 0 ? [.. listed] : [.. Saved().Concat(listed).OrderBy(queued => queued.Altered.Id)];
    }

    public bool IsDue(long version) => version != _savedVersion && Stopwatch.GetTimestamp() >= _notBefore;

    public void Save(QueuedTable[] tables, long version)
    {
        var begun = Stopwatch.GetTimestamp();
        if (tables.Length > AlteredQueue.MaxListed)
        {
            SecretFile.Replace(path, JsonSerializer.Serialize(tables, CheckJson.Default.QueuedTableArray));
        }
        else
        {
            File.Delete(path);
        }

        _savedVersion = version;
        _notBefore = begun + ((Stopwatch.GetTimestamp() - begun) * Rest);
    }

    /// <summary>If the file is lost, all tables have to be compared.</summary>
    private QueuedTable[] Saved()
    {
        QueuedTable[] everything = [new(new AlteredTable(Random.Shared.Next()))];
        try
        {
            var saved = JsonSerializer.Deserialize(File.ReadAllBytes(path), CheckJson.Default.QueuedTableArray);
            return saved is not null && saved.All(queued => queued is not null) ? saved : everything;
        }
        catch (Exception e) when (e is JsonException or IOException)
        {
            return everything;
        }
    }
}
