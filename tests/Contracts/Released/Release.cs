using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>A folder with what one release stored, sent and showed.</summary>
/// <param name="Folder">Where the samples are.</param>
internal sealed record Release(string Name, string Folder)
{
    private static readonly string Home = Path.Combine(Repository.Root, "tests", "Contracts", "Released");

    /// <summary>Every release that has samples, oldest first.</summary>
    public static IReadOnlyList<Release> All { get; } =
    [
        .. Directory.EnumerateDirectories(Home).Select(d => Path.GetFileName(d))
            .Where(d => System.Version.TryParse(d, out _)).OrderBy(System.Version.Parse).Select(Named),
    ];

    /// <summary>The only release whose programs and agents work with these sources. Of the others, only stored data has to open.</summary>
    public static Release Newest => All[^1];

    /// <summary>Intended changes, as the tests print them. Lines that start with # give the reason.</summary>
    public static IReadOnlySet<string> Approved { get; } =
        File.ReadLines(Path.Combine(Home, "approved.txt")).Where(l => l.Length > 0 && l[0] != '#').ToHashSet();

    public static Release Named(string name) => new(name, Path.Combine(Home, name));

    public string PathOf(string file) => Path.Combine(Folder, file);

    /// <summary>Of older releases, only the samples of stored data are kept.</summary>
    public bool Keeps(string file) => this == Newest || File.Exists(PathOf(file));

    public string[] Lines(string file) => File.ReadAllLines(PathOf(file));

    public override string ToString() => Name;
}
