using System.Formats.Tar;
using System.IO.Compression;
using System.Text.RegularExpressions;

namespace MySqlHa.Infra.Build;

/// <summary>Reads the version of a built agent.</summary>
internal static partial class ArchiveVersion
{
    /// <summary>In our packages control.tar.gz follows the signature, debian-binary, and the headers of the two.</summary>
    private const int ControlOffset = 8 + 60 + 4 + 60;

    /// <summary>Null: the file names no version. Each machine then asks the agent itself.</summary>
    public static Version? Of(string archive)
    {
        using var file = File.OpenRead(archive);
        var signature = new byte[8];
        _ = file.ReadAtLeast(signature, signature.Length, throwOnEndOfStream: false);
        var isPackage = "!<arch>\n"u8.SequenceEqual(signature);
        file.Position = isPackage ? ControlOffset : 0;
        try
        {
            using var unzipped = new GZipStream(file, CompressionMode.Decompress);
            using var tar = new TarReader(unzipped);
            while (tar.GetNextEntry() is { } entry)
            {
                if (VersionIn(entry) is { } version)
                {
                    return version;
                }
            }
        }
        catch (Exception e) when (e is InvalidDataException or IOException or FormatException or OverflowException or NotSupportedException)
        {
            // Another compression, or no archive.
        }

        return null;
    }

    private static Version? VersionIn(TarEntry entry)
    {
        if (Path.GetFileName(entry.Name) is not ("control" or "mysqlha.deps.json") || entry.DataStream is null)
        {
            return null;
        }

        using var reader = new StreamReader(entry.DataStream, leaveOpen: true);
        return Version.TryParse(VersionField().Match(reader.ReadToEnd()).Groups[1].Value, out var version) ? version : null;
    }

    [GeneratedRegex("""(?m)(?:^Version: |"mysqlha/)([0-9]+[.][0-9]+[.][0-9]+)""")]
    private static partial Regex VersionField();
}
