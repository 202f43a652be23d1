using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using MySqlHa.Backups;
using MySqlHa.Supervision;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>The records in the backups that primaries and standbys share, and data that needs a replay after one flush.</summary>
[Trait(Tier.Name, Tier.Script)]
public sealed class MakeSamplesOfFormat4
{
    internal const string ReplayFolder = "stored/replay";
    internal const string UuidFileText = "[auto]\nserver-uuid=11111111-aaaa-11ef-8000-000000000001\n";

    public static bool IsRequested => MakeSamples.IsRequested;

    internal static IReadOnlyList<Format> Formats { get; } =
    [
        InBackups("turn", BackupJson.Default.PrimaryTerm),
        InBackups("cluster-note", BackupJson.Default.ClusterNote),
        InBackups("log-head", BackupJson.Default.LogHead),
        InBackups("base-copy", BackupJson.Default.BaseCopy),
        InBackups("proof", BackupJson.Default.ProofRecord),
    ];

    [Fact(Skip = "run tests/release-samples", SkipUnless = nameof(IsRequested))]
    public void Of_backups_and_one_flush()
    {
        foreach (var format in Formats)
        {
            MakeSamples.Write(format.File, Sample.ToText(format.Specimens()));
        }

        MakeSamples.Write($"{ReplayFolder}/auto.cnf", UuidFileText);
        using var note = new ReplayNote(Path.Combine(MakeSamples.Target!, ReplayFolder));
        note.Write();
    }

    private static Format InBackups<T>(string name, JsonTypeInfo<T> type)
        where T : class => new(
            $"backups/{name}.txt",
            typeof(T),
            bytes => JsonSerializer.Deserialize(bytes, type)!,
            value => JsonSerializer.SerializeToUtf8Bytes((T)value, type),
            "standbys and restores of that release");
}
