using System.ComponentModel;
using System.IO.Enumeration;
using System.Xml.Linq;
using Xunit;

namespace MySqlHa.Tests.Support;

/// <summary>The repository that these tests were built from, and its tracked files.</summary>
internal static class Repository
{
    private static readonly Lazy<string> LazyRoot = new(Find);
    private static readonly Lazy<IReadOnlyList<string>> LazyTracked = new(List);
    private static readonly Lazy<string[]?> LazyInIndex = new(() => FromGit("--cached"));
    private static readonly Lazy<string> LazyVersion = new(
        () => XDocument.Load(Path.Combine(Root, "agent", "Directory.Build.props")).Descendants("VersionPrefix").Single().Value);

    public static string Root => LazyRoot.Value;

    /// <summary>The agent's version in these sources, as used in package names.</summary>
    public static string Version => LazyVersion.Value;

    /// <summary>The files and folders that the root may have.</summary>
    public static IReadOnlyList<string> RootEntries { get; } =
    [
        ".ci", ".editorconfig", ".gitattributes", ".github", ".gitignore", "ARCHITECTURE.md", "CHANGELOG.md", "CONTRIBUTING.md",
        "Directory.Build.props", "Directory.Packages.props", "LICENSE", "MySqlHaStack.sln", "Pulumi.dev.yaml", "Pulumi.yaml", "README.md",
        "agent", "client", "docs", "global.json", "infra", "sandbox", "test", "tests", "tools",
    ];

    /// <summary>The files that were added to git; null: git cannot tell.</summary>
    public static IReadOnlyList<string>? InIndex => LazyInIndex.Value;

    /// <summary>
    /// Paths relative to the root, with '/'. The files of <see cref="RootEntries"/> that git does not ignore, including new ones. Anything
    /// else in the root is the user's own, such as a log of the tests.
    /// </summary>
    public static IReadOnlyList<string> Tracked => LazyTracked.Value;

    public static IEnumerable<string> Sources => Tracked.Where(f => f.EndsWith(".cs", StringComparison.Ordinal));

    public static string[] Lines(string file) => File.ReadAllLines(Path.Combine(Root, file));

    /// <summary>Fails the test with every violation, one per line.</summary>
    public static void None(IEnumerable<string> violations)
    {
        var all = violations.ToList();
        Assert.True(all.Count == 0, string.Join('\n', all));
    }

    private static string Find()
    {
        for (var folder = new DirectoryInfo(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
        {
            if (File.Exists(Path.Combine(folder.FullName, "MySqlHaStack.sln")))
            {
                return folder.FullName;
            }
        }

        throw new InvalidOperationException($"no MySqlHaStack.sln above {AppContext.BaseDirectory}");
    }

    /// <summary>
    /// Lists the files with git, or scans the folder if git fails, as in a downloaded archive or a folder with an untrusted owner.
    /// </summary>
    private static IReadOnlyList<string> List()
    {
        var files = FromGit("--cached", "--others", "--exclude-standard") ?? FromFolder(Root);
        var own = files.Where(file => RootEntries.Contains(file.Split('/')[0]) && File.Exists(Path.Combine(Root, file)));
        return [.. own.Distinct().Order(StringComparer.Ordinal)];
    }

    private static string[]? FromGit(params string[] options)
    {
        if (!Path.Exists(Path.Combine(Root, ".git")))
        {
            return null; // a .git in a parent folder belongs to another repository
        }

        var git = new ProgramCall("git", ["ls-files", "-z", .. options]) { Folder = Root };
        try
        {
            var (exit, files, _) = git.Try();
            return exit == 0 ? files.Split('\0', StringSplitOptions.RemoveEmptyEntries) : null;
        }
        catch (Win32Exception)
        {
            return null; // git is not installed
        }
    }

    /// <summary>
    /// Lists a folder's files except those in its .gitignore. Supports plain names, <c>name/</c> for folders, and <c>*.extension</c>.
    /// </summary>
    internal static IEnumerable<string> FromFolder(string root)
    {
        var ignored = File.ReadAllLines(Path.Combine(root, ".gitignore")).Where(l => l.Length > 0 && l[0] != '#').ToList();
        return Walk(new DirectoryInfo(root), "");

        IEnumerable<string> Walk(DirectoryInfo folder, string path) =>
            from entry in folder.EnumerateFileSystemInfos()
            let isFolder = entry is DirectoryInfo
            where entry.Name != ".git" && !ignored.Any(i => Matches(i, entry.Name, isFolder))
            from file in entry is not DirectoryInfo inner ? [$"{path}{entry.Name}"]
                : inner.LinkTarget is null ? Walk(inner, $"{path}{entry.Name}/") : []
            select file;

        static bool Matches(string rule, string name, bool isFolder) =>
            FileSystemName.MatchesSimpleExpression(rule.TrimEnd('/'), name, ignoreCase: false) && (isFolder || !rule.EndsWith('/'));
    }
}
