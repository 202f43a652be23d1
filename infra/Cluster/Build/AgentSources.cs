using System.Security.Cryptography;
using System.Text;
using System.Xml.Linq;

namespace MySqlHa.Infra.Build;

/// <summary>
/// The agent's sources, as stored in git. A new version is rolled out to all nodes, so one commit must give the same version on every
/// system: in a clone, in an unpacked archive and in a used working folder.
/// </summary>
internal sealed class AgentSources
{
    private static readonly string[] ProjectFiles = ["Directory.Build.props", "Directory.Packages.props"];

    // Other files in agent/ do not affect the build: notes, editor and file manager leftovers, analyzer lists.
    private static readonly string[] Extensions = [".cs", ".csproj", ".css", ".html", ".js", ".pl", ".props", ".sh", ".sql"];

    private AgentSources(string root) => Root = root;

    /// <summary>The repository.</summary>
    public string Root { get; }

    /// <summary>The declared .NET version that ships with the agent, independent of the local SDK.</summary>
    public string Runtime => Value(Path.Combine(Root, "agent", "agent.csproj"), "RuntimeFrameworkVersion")
        ?? throw new InvalidDataException("agent/agent.csproj does not name its RuntimeFrameworkVersion");

    /// <summary>The agent's release version.</summary>
    public string Release => Value(Path.Combine(Root, "agent", "Directory.Build.props"), "VersionPrefix") ?? "0.0.0";

    /// <summary>Searches upwards from the working directory and the program's directory. Null if not found.</summary>
    public static AgentSources? Find()
    {
        foreach (var start in new[] { Environment.CurrentDirectory, AppContext.BaseDirectory })
        {
            for (var folder = new DirectoryInfo(start); folder is not null; folder = folder.Parent)
            {
                if (At(folder.FullName) is { } sources)
                {
                    return sources;
                }
            }
        }

        return null;
    }

    /// <summary>Null if the folder is not the agent's repository.</summary>
    public static AgentSources? At(string root) =>
        File.Exists(Path.Combine(root, "agent", "agent.csproj")) ? new AgentSources(root) : null;

    /// <summary>Paths from the root, with '/', in an order independent of system and locale.</summary>
    public IReadOnlyList<string> Files()
    {
        var agent = new DirectoryInfo(Path.Combine(Root, "agent"));
        return [.. Below(agent, "agent").Concat(ProjectFiles).OrderBy(Key, StringComparer.Ordinal)];
    }

    /// <summary>A hash (12 hex digits) of all build inputs for this runtime.</summary>
    public string Version(string runtime)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Add(hash, "runtime", Encoding.UTF8.GetBytes(runtime));
        foreach (var file in Files())
        {
            Add(hash, Key(file), Content(file));
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset())[..12];
    }

    /// <summary>Copies exactly the hashed files, so that the build matches its version.</summary>
    public void CopyTo(string folder)
    {
        foreach (var file in Files())
        {
            var path = Path.Combine(folder, file);
            _ = Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllBytes(path, Content(file));
        }
    }

    private static IEnumerable<string> Below(DirectoryInfo folder, string path)
    {
        foreach (var entry in folder.EnumerateFileSystemInfos().Where(entry => !entry.Name.StartsWith('.')))
        {
            var name = $"{path}/{entry.Name}";
            if (entry is DirectoryInfo below)
            {
                foreach (var file in entry.Name is "bin" or "obj" ? [] : Below(below, name))
                {
                    yield return file;
                }
            }
            else if (Extensions.Contains(entry.Extension))
            {
                yield return name;
            }
        }
    }

    // A case-insensitive file system may keep the old case after a rename.
    private static string Key(string file) => file.ToLowerInvariant();

    private static string? Value(string project, string property) =>
        XDocument.Load(project).Descendants(property).FirstOrDefault()?.Value.Trim() is { Length: > 0 } value ? value : null;

    private static void Add(IncrementalHash hash, string name, byte[] content)
    {
        hash.AppendData(Encoding.UTF8.GetBytes($"{name}\0{content.Length}\0"));
        hash.AppendData(content);
    }

    /// <summary>Reads a file and converts CRLF to LF.</summary>
    private byte[] Content(string file)
    {
        var bytes = File.ReadAllBytes(Path.Combine(Root, file));
        var length = 0;
        for (var i = 0; i < bytes.Length; i++)
        {
            if (bytes[i] != '\r' || i + 1 == bytes.Length || bytes[i + 1] != '\n')
            {
                bytes[length++] = bytes[i];
            }
        }

        return bytes[..length];
    }
}
