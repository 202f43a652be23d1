using MySqlHa.Consensus;
using MySqlHa.Runtime;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>A Raft log with a snapshot, entries of every kind, and a last write that a crash cut off.</summary>
internal static class RaftLogSample
{
    public const string Folder = "stored/raft";
    public const string Facts = "stored/raft.txt";

    public static void Make(string folder)
    {
        var append = Specimen.Of<AppendRequest>(full: true);
        var snapshot = Specimen.Of<RaftSnapshot>(full: true) with { Index = append.PrevIndex, Term = append.PrevTerm };
        _ = Directory.CreateDirectory(folder);
        using (var log = RaftLogFile.Open(folder))
        {
            log.Save(new RaftOutput { Install = snapshot, Hard = new HardState(append.PrevTerm, null, append.PrevIndex) });
            log.Save(new RaftOutput { Append = append.Entries, Hard = Specimen.Of<HardState>(full: true) with { Commit = 6 } });
            log.Save(new RaftOutput { Hard = new HardState(99, null, 7) });
        }

        var file = Path.Combine(folder, "raft.log");
        File.WriteAllBytes(file, File.ReadAllBytes(file)[..^9]);
    }

    /// <summary>Describes the log in a folder. Opening it repairs the file, as at an agent's start.</summary>
    public static IEnumerable<string> Of(string folder)
    {
        using var log = RaftLogFile.Open(folder);
        var kept = log.Kept;
        yield return $"torn tail: {log.TornTail is not null}";
        yield return $"term {kept.Hard.Term}, voted for {kept.Hard.VotedFor?.Hex}, committed {kept.Hard.Commit}";
        yield return $"snapshot {kept.Snapshot.Index} of term {kept.Snapshot.Term}: {ReadableBytes.ToText(kept.Snapshot.Data.Span)}";
        yield return $"voters {string.Join(' ', kept.Snapshot.Configuration.Voters.Select(v => v.Hex))}, "
            + $"others {string.Join(' ', kept.Snapshot.Configuration.Learners.Select(v => v.Hex))}";
        foreach (var entry in kept.Entries)
        {
            yield return $"entry {entry.Index} of term {entry.Term}, {entry.Kind}: {ReadableBytes.ToText(entry.Data.Span)}";
        }
    }
}
