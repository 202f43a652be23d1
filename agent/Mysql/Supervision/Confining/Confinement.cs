using System.Collections.Immutable;
using MySqlHa.Linux;
using static MySqlHa.Supervision.PathGrant;

namespace MySqlHa.Supervision;

/// <summary>Decides which files a mysqld may use. It keeps these rights until it ends.</summary>
/// <param name="Hidden">Keys and other paths that no server needs. One that lies in a folder which the server needs stays open.</param>
public sealed record Confinement(ImmutableArray<string> Hidden)
{
    public const string Variable = "MYSQLHA_CONFINE";

    /// <summary>Like /tmp, it has other programs' files.</summary>
    private const string SharedMemory = "/dev/shm";

    /// <summary>The other folders at the root can be read, because a program may have its libraries anywhere.</summary>
    private static readonly string[] NotOfPrograms = ["boot", "home", "media", "mnt", "root", "run", "srv", "tmp", "var"];

    /// <summary>A scratch volume may be mounted while the server runs, and only a rule for a folder above it reaches it.</summary>
    private static readonly string[] VolumePlaces = ["/var/lib", "/mnt", "/srv"];

    /// <summary>Parts of the names of settings whose files mysqld only reads.</summary>
    private static readonly string[] ReadSettings = ["ssl_", "_key_path", "plugin_dir", "lc_messages", "character_sets", "stopword"];

    /// <summary>The default for each server that this process starts; null: they are not confined.</summary>
    public static Confinement? OfProcess { get; set; }

    /// <summary>Where the node's server writes copies of its data; null: beside the data.</summary>
    public string? Scratch { get; init; }

    public string ResolverFile { get; init; } = "/etc/resolv.conf";

    /// <param name="isPrivate">The server has no network and makes no copies.</param>
    public List<PathGrant> GrantsFor(MysqldOptions options, bool isPrivate)
    {
        var needed = OwnFiles(options).Concat(options.Settings.SelectMany(s => NamedBy(s, options.DataDirectory))).ToList();
        var possible = Surroundings(options).ToList();
        if (!isPrivate)
        {
            // A link's source has a host name, and a DHCP client replaces this file.
            var resolver = FolderOf(Resolve(ResolverFile));
            needed.Add(Read(resolver));
            possible.Add(Read(NearestExisting(resolver)));
            possible.AddRange(VolumePlaces.Select(Write));
            if (Scratch is not null)
            {
                needed.Add(Write(Scratch));
                possible.AddRange(AboveMissing(Scratch));
            }
        }

        var hidden = Hidden.Select(Resolve).ToList();
        return [.. needed, .. possible.SelectMany(grant => grant.Without(hidden))];
    }

    /// <summary>The hidden paths that the node's server can read, each with the folder that is the cause.</summary>
    public IEnumerable<(string Path, string Folder)> ExposedTo(MysqldOptions options)
    {
        var grants = GrantsFor(options, isPrivate: false);
        return from path in Hidden.Where(Path.Exists).Select(Resolve)
               from grant in grants.Where(g => g.Covers(path)).Take(1)
               select (path, grant.Path);
    }

    /// <summary>For a folder that is not there yet, or whose volume is not mounted yet.</summary>
    private static IEnumerable<PathGrant> AboveMissing(string folder)
    {
        if (Directory.Exists(folder) && FileOwner.Of(Resolve(folder))?.User == FileOwner.Of(Resolve("/proc/self"))?.User)
        {
            return [];
        }

        return [Write(NearestExisting(FolderOf(folder)))];
    }

    private static string NearestExisting(string folder) => Directory.Exists(folder) ? folder : NearestExisting(FolderOf(folder));

    /// <summary>Beside the data are its initialisation, its copies and the relay logs of a restore.</summary>
    private static IEnumerable<PathGrant> OwnFiles(MysqldOptions options) =>
    [
        Write(FolderOf(options.DataDirectory)),
        Write(FolderOf(options.ErrorLog)),
        Write(options.RunDirectory),
        Write("/dev/null"),
    ];

    private static IEnumerable<PathGrant> Surroundings(MysqldOptions options)
    {
        var program = Resolve(Path.GetFullPath(options.Command));
        if (MayNeedAnyFile(program, options))
        {
            return [Write("/")];
        }

        // An administrator may have moved the data, a schema or the log to another disk.
        var links = EntriesOf(FolderOf(options.DataDirectory)).Concat(EntriesOf(options.DataDirectory))
            .Where(entry => entry.LinkTarget is not null);
        var libraries = (Environment.GetEnvironmentVariable("LD_LIBRARY_PATH") ?? "").Split(':').Where(Path.IsPathRooted);
        return
        [
            .. EntriesOf("/").Where(entry => !NotOfPrograms.Contains(entry.Name))
                .SelectMany(entry => Read(entry.FullName).Without([SharedMemory])),
            Read(FolderOf(FolderOf(program))),
            .. libraries.Select(Read),
            .. links.Select(link => IsCertificate(link) ? Read(FolderOf(Resolve(link.FullName))) : Write(link.FullName)),
        ];
    }

    private static bool IsCertificate(FileSystemInfo file) => file.Extension == ".pem";

    private static bool MayNeedAnyFile(string program, MysqldOptions options)
    {
        var exportsAnywhere = options.Settings.Any(s => MysqldSettings.Plain(s.Key) == "secure_file_priv" && s.Value.Length == 0);
        var loadsKeyring = File.Exists($"{program}.my");
        return exportsAnywhere || loadsKeyring || IsScript(program);
    }

    private static bool IsScript(string program)
    {
        try
        {
            using var file = File.OpenRead(program);
            return file.ReadByte() == '#';
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false; // its start reports what is wrong
        }
    }

    /// <summary>A file gets the rights through its folder, because logs are rotated and certificates renewed.</summary>
    private static IEnumerable<PathGrant> NamedBy(KeyValuePair<string, string> setting, string data)
    {
        var name = MysqldSettings.Plain(setting.Key);
        var isRead = ReadSettings.Any(part => name.Contains(part, StringComparison.Ordinal));
        return from value in setting.Value.Split(';', ':')
               where value.StartsWith('/') || value.StartsWith("..", StringComparison.Ordinal)
               let path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(value, Resolve(data)))
               from folder in Directory.Exists(path) ? [path] : new[] { FolderOf(path), FolderOf(Resolve(path)) }
               select isRead ? Read(folder) : Write(folder);
    }
}
