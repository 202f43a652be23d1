using System.Diagnostics.CodeAnalysis;
using System.Formats.Tar;
using System.Globalization;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;

namespace MySqlHa.Installation;

/// <summary>The agent's Debian package.</summary>
/// <param name="Path">As it was given.</param>
/// <param name="Architecture">Debian's name for it: amd64 or arm64.</param>
public sealed record DebianFile(string Path, string Version, string Architecture, byte[] Content)
{
    private const int HeaderBytes = 60;

    private static readonly byte[] Magic = "!<arch>\n"u8.ToArray();

    /// <summary>SHA-256 in hex digits.</summary>
    public string Sum => Convert.ToHexStringLower(SHA256.HashData(Content));

    /// <param name="wrong">Why this is not the agent's package, as the end of a sentence.</param>
    public static bool TryRead(string path, [MaybeNullWhen(false)] out DebianFile file, out string wrong)
    {
        file = null;
        wrong = "";
        try
        {
            var content = File.ReadAllBytes(path);
            var control = ControlOf(content);
            if (control?.GetValueOrDefault("Package") == "mysqlha" && control.TryGetValue("Version", out var version)
                && control.TryGetValue("Architecture", out var architecture))
            {
                file = new DebianFile(path, version, architecture, content);
                return true;
            }

            wrong = control is null ? "is not a Debian package"
                : $"is the package '{control.GetValueOrDefault("Package")}'";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException or FormatException)
        {
            wrong = e is FileNotFoundException or DirectoryNotFoundException ? "does not exist" : $"cannot be read: {e.Message}";
        }

        return false;
    }

    /// <summary>Returns the fields of the file "control" in the member control.tar.gz; null: there is none. See deb(5).</summary>
    private static Dictionary<string, string>? ControlOf(byte[] package)
    {
        if (!package.AsSpan().StartsWith(Magic))
        {
            return null;
        }

        for (var at = Magic.Length; at + HeaderBytes <= package.Length;)
        {
            var header = Encoding.ASCII.GetString(package, at, HeaderBytes);
            var size = int.Parse(header.AsSpan(48, 10).Trim(), NumberStyles.None, CultureInfo.InvariantCulture);
            at += HeaderBytes;
            if (header.StartsWith("control.tar.gz", StringComparison.Ordinal) && at + size <= package.Length)
            {
                return Fields(new MemoryStream(package, at, size));
            }

            at += size + (size % 2);
        }

        return null;
    }

    private static Dictionary<string, string>? Fields(Stream packed)
    {
        using var tar = new TarReader(new GZipStream(packed, CompressionMode.Decompress));
        while (tar.GetNextEntry() is { } entry)
        {
            if (entry.Name.TrimStart('.', '/') == "control" && entry.DataStream is { } data)
            {
                using var reader = new StreamReader(data);
                return reader.ReadToEnd().Split('\n').Select(line => line.Split(':', 2, StringSplitOptions.TrimEntries))
                    .Where(pair => pair is [{ Length: > 0 }, { Length: > 0 }]).DistinctBy(pair => pair[0])
                    .ToDictionary(pair => pair[0], pair => pair[1]);
            }
        }

        return null;
    }
}
