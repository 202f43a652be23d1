using System.Text.Json;
using MySqlHa.Core;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>
/// The current agent must read all that each release stored and that the newest one sent, and its own output must mean the same. A round
/// trip of each sample checks both. The output may add only properties that the release ignores.
/// </summary>
public sealed class FormatTests
{
    public static IEnumerable<object[]> Files { get; } =
        from release in Release.All
        from format in Format.All
        from file in new[] { format.File, format.Real }
        where file == format.File ? release.Keeps(file) : File.Exists(release.PathOf(file))
        select new object[] { release.Name, file };

    [Theory]
    [MemberData(nameof(Files))]
    public void The_samples_of_each_release_survive_a_round_trip(string release, string file)
    {
        var samples = Sample.Parse(Release.Named(release).Lines(file)).Where(s => s.WasReadable).ToList();
        Assert.NotEmpty(samples);
        Repository.None(Drifts(release, Format.All.Single(f => f.File == file || f.Real == file), samples));
    }

    [Theory]
    [MemberData(nameof(StoredTests.SinceFormat4), MemberType = typeof(StoredTests))]
    public void The_records_in_the_backups_of_a_release_survive_a_round_trip(string release)
    {
        foreach (var format in MakeSamplesOfFormat4.Formats)
        {
            var samples = Sample.Parse(Release.Named(release).Lines(format.File)).ToList();
            Assert.NotEmpty(samples);
            Repository.None(Drifts(release, format, samples));
        }
    }

    /// <summary>A writer that omits default values must use the same defaults as the reader.</summary>
    [Fact]
    public void Zero_values_survive_a_round_trip()
    {
        var ours = Specimen.Zeroed(typeof(PeerMessage)).Where(m => m is not (RaftFrame or ExchangeFrame)).Cast<PeerMessage>();
        Assert.All(ours, message => Assert.Equal(All(message), All(PeerCodec.Decode(PeerCodec.Encode(message)))));

        static string All(PeerMessage message) => JsonSerializer.Serialize(message, message.GetType());
    }

    internal static IEnumerable<string> Drifts(string release, Format format, IReadOnlyList<Sample> samples) =>
        from kind in samples.GroupBy(s => s.Kind)
        let closed = kind.SelectMany(s => s.Closed).ToHashSet()
        let known = kind.SelectMany(s => JsonDrift.Walk(JsonDrift.Split(s.Bytes).Json, closed)).Select(p => p.Place).ToHashSet()
        from sample in kind
        from drift in Drifts(format, sample, new JsonDrift(known, closed))
        let line = $"{release}/{format.File}, {sample.Name}: {drift}"
        where !Release.Approved.Contains(line)
        select $"{line}. This breaks {format.Who}: {Promise}";

    private const string Promise = "docs/reference/compatibility.md says what is promised, and how a new format is brought in";

    private static IEnumerable<string> Drifts(Format format, Sample sample, JsonDrift drift)
    {
        object read;
        try
        {
            read = format.Read(sample.Bytes);
        }
        catch (Exception e) when (e is FormatException or System.Text.Json.JsonException)
        {
            return [$"today's agent does not read it ({e.Message})"];
        }

        return drift.Between(sample.Bytes, format.Write(read)).Select(d => $"read and written again, {d}");
    }
}
