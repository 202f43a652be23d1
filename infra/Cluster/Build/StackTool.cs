using System.Formats.Tar;
using System.IO.Compression;
using System.Text.RegularExpressions;
using MySqlHa.Infra.Components;
using MySqlHa.Infra.Plan;
using Pulumi;

namespace MySqlHa.Infra.Build;

/// <summary>The stack's own build of <c>mysqlha</c>, for the steps on machines whose agent is older and lacks their commands.</summary>
internal sealed partial record StackTool(string Version, AssetOrArchive Archive)
{
    /// <summary>In our packages control.tar.gz follows the signature, debian-binary, and the headers of the two.</summary>
    private const int ControlOffset = 8 + 60 + 4 + 60;

    /// <summary>The version of the agent for which the steps are written.</summary>
    public static Version Needed { get; } = new(0, 6, 0);

    /// <summary>Null: the agent serves as the tool.</summary>
    public static StackTool? Of(Settings settings)
    {
        if (settings.AgentArchive is not { } given || !MayBeOlder(given))
        {
            return null;
        }

        try
        {
            var own = AgentBuild.Of(settings with { AgentArchive = null });
            return new StackTool(own.Version, new FileAsset(Blocking.Await(own.ArchiveAsync)));
        }
        catch (RunException e)
        {
            throw new RunException($"agentArchive '{given}' has no agent of version {Needed}, which the steps need beside it: {e.Message}");
        }
    }

    /// <summary>True also for an agent that names no version. A file without an agent is refused on the machines.</summary>
    public static bool MayBeOlder(string archive)
    {
        using var file = File.OpenRead(archive);
        var signature = new byte[8];
        _ = file.ReadAtLeast(signature, signature.Length, throwOnEndOfStream: false);
        var isPackage = "!<arch>\n"u8.SequenceEqual(signature);
        file.Position = isPackage ? ControlOffset : 0;
        var hasAgent = isPackage;
        try
        {
            using var unzipped = new GZipStream(file, CompressionMode.Decompress);
            using var tar = new TarReader(unzipped);
            while (tar.GetNextEntry() is { } entry)
            {
                hasAgent |= Path.GetFileName(entry.Name) == "mysqlha";
                if (VersionIn(entry) is { } version)
                {
                    return version < Needed;
                }
            }
        }
        catch (Exception e) when (e is InvalidDataException or IOException or FormatException or OverflowException or NotSupportedException)
        {
            // Another compression, or no archive.
        }

        return hasAgent;
    }

    private static Version? VersionIn(TarEntry entry)
    {
        if (Path.GetFileName(entry.Name) is not ("control" or "mysqlha.deps.json") || entry.DataStream is null)
        {
            return null;
        }

        using var reader = new StreamReader(entry.DataStream, leaveOpen: true);
        return System.Version.TryParse(VersionField().Match(reader.ReadToEnd()).Groups[1].Value, out var version) ? version : null;
    }

    [GeneratedRegex("""(?m)(?:^Version: |"mysqlha/)([0-9]+[.][0-9]+[.][0-9]+)""")]
    private static partial Regex VersionField();
}
