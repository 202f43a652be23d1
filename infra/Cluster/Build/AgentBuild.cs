using System.Diagnostics;
using System.Security.Cryptography;
using MySqlHa.Infra.Plan;
using MySqlHa.Packaging;
using Pulumi;

namespace MySqlHa.Infra.Build;

/// <summary>The agent's self-contained package: either prebuilt, or built from the sources if their version is not cached.</summary>
internal sealed class AgentBuild
{
    // Packages unused for this long are deleted, and rebuilt on demand.
    private static readonly TimeSpan CacheLifetime = TimeSpan.FromDays(30);

    private readonly Func<Task<string>> _archive;

    private AgentBuild(string version, Func<Task<string>> archive)
    {
        Version = version;
        _archive = archive;
    }

    /// <summary>Hash of the sources or of the archive. A change triggers a rollout.</summary>
    public string Version { get; }

    /// <summary>Throws <see cref="RunException"/> if there is nothing to build from.</summary>
    public static AgentBuild Of(Settings settings)
    {
        if (settings.AgentArchive is { } given)
        {
            return Given(given);
        }

        if (Packaged(settings.Architecture) is { } packaged)
        {
            return new AgentBuild(VersionOf(packaged), () => Task.FromResult(packaged));
        }

        var sources = AgentSources.Find()
            ?? throw new RunException(
                "the agent's sources (agent/agent.csproj) are in no parent folder: run Pulumi in the repository, or set agentArchive");
        var runtime = settings.Architecture.Runtime;
        var version = sources.Version(runtime);
        if (Environment.Version > System.Version.Parse(sources.Runtime))
        {
            Log.Info(
                $"the agents get .NET {sources.Runtime}, and this machine has {Environment.Version}: to get its fixes, use a "
                + "newer release of this repository, or change RuntimeFrameworkVersion in agent/agent.csproj");
        }

        return new AgentBuild(version, () => BuildAsync(sources, version, settings.Architecture));
    }

    /// <summary>Path of the archive. Throws <see cref="RunException"/> with the compiler's output if the build fails.</summary>
    public Task<string> ArchiveAsync() => _archive();

    private static AgentBuild Given(string archive)
    {
        if (!File.Exists(archive))
        {
            throw new RunException(
                $"agentArchive '{archive}': there is no such file; use an absolute path, or one relative to "
                + Environment.CurrentDirectory);
        }

        if (ArchiveVersion.Of(archive) is { } version && version < Release.OldestAgent)
        {
            throw new RunException(
                $"agentArchive '{archive}': this agent is {version}, and the stack needs {Release.OldestAgent} or newer: use a newer "
                + "package, or remove the key");
        }

        return new AgentBuild(VersionOf(archive), () => Task.FromResult(Path.GetFullPath(archive)));
    }

    private static string VersionOf(string archive)
    {
        using var stream = File.OpenRead(archive);
        return Convert.ToHexStringLower(SHA256.HashData(stream))[..12];
    }

    /// <summary>The agent package that the component's package copies next to the user's program, or null.</summary>
    private static string? Packaged(Architecture architecture) =>
        new DirectoryInfo(Path.Combine(AppContext.BaseDirectory, "mysqlha")) is { Exists: true } folder
            ? folder.EnumerateFiles($"mysqlha_*_{architecture.Canonical}.deb").FirstOrDefault()?.FullName
            : null;

    private static async Task<string> BuildAsync(AgentSources sources, string version, Architecture architecture)
    {
        var runtime = architecture.Runtime;
        var folder = Path.Combine(sources.Root, "infra", "bin", "agent");
        var archive = Path.Combine(folder, $"mysqlha-{runtime}-{version}.deb");
        if (File.Exists(archive))
        {
            File.SetLastWriteTimeUtc(archive, DateTime.UtcNow);
            return archive;
        }

        var clock = Stopwatch.StartNew();
        Log.Info($"building the agent for {runtime}, version {version}: this takes a few minutes, once for each version");
        using var work = WorkFolder.Below(folder);
        using var publisher = new Publisher(sources, version, runtime, work.Path);
        // A run that is interrupted ends without waiting for this.
        using var early = new ExitHook(() =>
        {
            publisher.Dispose();
            work.Dispose();
        });
        var published = await publisher.RunAsync(doing =>
            Log.Info(FormattableString.Invariant($"building the agent: {doing}, {clock.Elapsed.TotalSeconds:0} s"), ephemeral: true));
        var packed = DebianPackage.Write(published, $"{sources.Release}+g{version}", architecture.Canonical, work.Path);
        File.Move(packed, archive, overwrite: true);
        Log.Info(FormattableString.Invariant($"the agent is built, after {clock.Elapsed.TotalSeconds:0} s"));
        foreach (var old in Directory.EnumerateFiles(folder, "mysqlha-*").Where(f => Age(f) > CacheLifetime))
        {
            File.Delete(old);
        }

        return archive;
    }

    private static TimeSpan Age(string file) => DateTime.UtcNow - File.GetLastWriteTimeUtc(file);
}
