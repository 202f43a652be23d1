using System.Text.Json;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>Generates a release's samples for <c>tests/release-samples</c>. Run it at the released commit.</summary>
[Trait(Tier.Name, Tier.Script)]
public sealed class MakeSamples
{
    internal static string? Target { get; } = Environment.GetEnvironmentVariable("MYSQLHA_SAMPLES_TO");

    public static bool IsRequested => Target is not null;

    [Fact(Skip = "run tests/release-samples", SkipUnless = nameof(IsRequested))]
    public async Task Of_all_kinds()
    {
        foreach (var format in Format.All)
        {
            Write(format.File, Sample.ToText(format.Specimens()));
        }

        Write(AgentYamlFacts.File, AgentYamlFacts.Everything);
        Write(SampleView.File, JsonSerializer.Serialize(SampleView.Made, ViewJson.Default.ClusterView));
        Write(GateTests.File, $"{MemberReport.Present}\n");
        var raft = Path.Combine(Target!, RaftLogSample.Folder);
        RaftLogSample.Make(raft);
        var torn = File.ReadAllBytes(Path.Combine(raft, "raft.log"));
        Write(RaftLogSample.Facts, string.Join('\n', RaftLogSample.Of(raft)) + "\n");
        File.WriteAllBytes(Path.Combine(raft, "raft.log"), torn);
        RunFiles.Make(Path.Combine(Target!, RunFiles.Folder));
        _ = await EngineState.UpAsync(Path.Combine(Target!, EngineState.File));
        var release = new Release("new", Target!);
        var failures = new List<string>();
        foreach (var surface in Surface.OfCommands.Concat(Surface.OfAgents).Concat(Surface.OfStacks))
        {
            try
            {
                Write(surface.File, await surface.TextAsync(release));
            }
            catch (Exception e)
            {
                failures.Add($"{surface.File}: {e}");
            }
        }

        Repository.None(failures);
    }

    [Fact(Skip = "run tests/release-samples", SkipUnless = nameof(IsRequested))]
    public Task Of_three_real_nodes() => RealRun.MakeAsync(Target!);

    internal static void Write(string file, string text)
    {
        var path = Path.Combine(Target!, file);
        _ = Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }
}
