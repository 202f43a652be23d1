using System.Globalization;

namespace MySqlHa.Linux;

/// <summary>One file of the general log.</summary>
/// <param name="Life">Greater for each start of the log, such as by a new mysqld.</param>
/// <param name="Number">Counts the files of that life, from 0.</param>
public sealed record GeneralLogFile(string Folder, long Life, long Number)
{
    public string Name => string.Create(CultureInfo.InvariantCulture, $"{Life}-{Number}.log");

    public string Path => System.IO.Path.Combine(Folder, Name);
}

/// <summary>
/// The private folder into which mysqld writes its general log for the audit. That log has values, so it is outside of the data directory,
/// which clones and backups copy. The agent deletes each file when it has read it, and the guard bounds them without the agent.
/// </summary>
public sealed class GeneralLogFolder(string runDirectory)
{
    private const long MostBytes = 1L << 30;

    /// <summary>So little is not what fills a disk, and a running agent reads it within seconds.</summary>
    private const long AlwaysAllowed = 16 << 20;

    public string Path { get; } = System.IO.Path.Combine(runDirectory, "audit");

    public bool Exists => Directory.Exists(Path);

    /// <summary>The oldest is first.</summary>
    public List<GeneralLogFile> Files() =>
        [.. (Exists ? Directory.GetFiles(Path) : []).Select(Parse).OfType<GeneralLogFile>().OrderBy(file => (file.Life, file.Number))];

    /// <summary>Null: the path is none of this folder's files.</summary>
    public GeneralLogFile? Parse(string path) =>
        System.IO.Path.GetFileNameWithoutExtension(path).Split('-') is [var first, var second]
        && long.TryParse(first, CultureInfo.InvariantCulture, out var life)
        && long.TryParse(second, CultureInfo.InvariantCulture, out var number)
        && new GeneralLogFile(Path, life, number) is var file && file.Path == path
            ? file
            : null;

    /// <summary>Creates the folder, and names the first file of a new life.</summary>
    public GeneralLogFile Begin()
    {
        SecretFile.CreateDirectory(Path);
        var life = Math.Max(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), (Files().LastOrDefault()?.Life ?? 0) + 1);
        return new GeneralLogFile(Path, life, 0);
    }

    /// <summary>Empties files, the newest first, while all have more than 1 GiB or more than is left of the disk.</summary>
    public void Bound() => Bound(Math.Clamp(new DriveInfo(Path).AvailableFreeSpace, AlwaysAllowed, MostBytes));

    /// <summary>mysqld appends, so it goes on at the beginning. The agent then misses the header, and records a gap.</summary>
    internal void Bound(long most)
    {
        var files = Files().Select(file => new FileInfo(file.Path)).Where(file => file.Exists).Reverse().ToList();
        var total = files.Sum(file => file.Length);
        foreach (var file in files.TakeWhile(_ => total > most))
        {
            total -= file.Length;

            // The lock fails while the agent reads the file.
            using var emptied = new FileStream(file.FullName, FileMode.Open, FileAccess.Write, FileShare.None);
            emptied.SetLength(0);
        }
    }
}
