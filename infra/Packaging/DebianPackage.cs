using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace MySqlHa.Packaging;

/// <summary>The agent as a package for Debian and Ubuntu. The same agent gives the same bytes on every operating system.</summary>
public static partial class DebianPackage
{
    private const string Home = "usr/lib/mysqlha/";
    private const string Documents = "usr/share/doc/mysqlha/";

    // Not agent.yaml: the units start as soon as that file exists.
    private const string Sample = "etc/mysqlha/agent.yaml.example";

    private static readonly string[] Units = ["mysqlha.service", "mysqlha-guard.service", "mysqlha-fence.service"];

    private static readonly string[] Scripts = ["postinst", "prerm", "postrm"];

    private static string Maintainer => MaintainerField().Match(DebianFiles.Text("control")).Groups[1].Value;

    /// <summary>Returns the path of the package, <c>mysqlha_VERSION_ARCHITECTURE.deb</c> in <paramref name="output"/>.</summary>
    /// <param name="agent">The output of <c>dotnet publish</c> of agent/agent.csproj for Linux: native or self-contained.</param>
    /// <param name="version">A .NET package version: 0.2.0, 0.2.0-rc.1.</param>
    /// <param name="architecture">Debian's architecture name: amd64 or arm64.</param>
    public static string Write(string agent, string version, string architecture, string output)
    {
        var program = Path.Combine(agent, "mysqlha");
        if (!File.Exists(program))
        {
            throw new PackagingException($"'{agent}' has no program mysqlha: use the output folder of 'dotnet publish' for Linux");
        }

        var debianVersion = VersionOf(version);
        var programs = AgentFiles(agent).ToList();
        List<PackageFile> files =
        [
            .. programs,
            PackageFile.Program(Home + "fence", DebianFiles.Read("fence")),
            PackageFile.Program(Home + "hand-over", DebianFiles.Read("hand-over")),
            PackageFile.Link("usr/bin/mysqlha", "../lib/mysqlha/mysqlha"),
            .. Units.Select(unit => PackageFile.Text("usr/lib/systemd/system/" + unit, DebianFiles.Read(unit))),
            PackageFile.Text(Documents + "examples/agent.yaml", DebianFiles.Read("agent.yaml")),
            PackageFile.Text(Documents + "copyright", DebianFiles.Read("copyright")),
            PackageFile.Text(Documents + "changelog.gz", Zipped(Changelog.Of(DebianFiles.Text("CHANGELOG.md"), debianVersion, Maintainer))),
            PackageFile.Text("usr/share/man/man1/mysqlha.1.gz", Zipped(Manual.OfCommands(version))),
            PackageFile.Text("usr/share/man/man5/agent.yaml.5.gz", Zipped(Manual.OfConfiguration(version))),
            PackageFile.Text("usr/share/bash-completion/completions/mysqlha", DebianFiles.Read("completion")),
            PackageFile.Text("usr/share/lintian/overrides/mysqlha", DebianFiles.Read("lintian-overrides")),
            PackageFile.Text("usr/share/mysqlha/dump.sed", DebianFiles.Read("dump.sed")),
            PackageFile.Text(Sample, DebianFiles.Read("agent.yaml")),
        ];
        var control = DebianFiles.Text("control")
            .Replace("@VERSION@", debianVersion, StringComparison.Ordinal)
            .Replace("@ARCHITECTURE@", architecture, StringComparison.Ordinal)
            .Replace("@GLIBC@", GlibcVersion.Of(programs.Select(p => p.Content)).ToString(), StringComparison.Ordinal)
            .Replace("@SIZE@", KibibytesOf(files).ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal);
        _ = Directory.CreateDirectory(output);
        var path = Path.Combine(output, $"mysqlha_{debianVersion}_{architecture}.deb");
        File.WriteAllBytes(path, ArArchive.Of(
        [
            ("debian-binary", "2.0\n"u8.ToArray()),
            ("control.tar.gz", TarGz.Of(
            [
                PackageFile.Text("control", Encoding.UTF8.GetBytes(control)),
                PackageFile.Text("conffiles", Encoding.UTF8.GetBytes($"/{Sample}\n")),
                PackageFile.Text("md5sums", Encoding.UTF8.GetBytes(SumsOf(files))),
                PackageFile.Text("triggers", DebianFiles.Read("triggers")),
                .. Scripts.Select(name => PackageFile.Program(name, DebianFiles.Read(name))),
            ])),
            ("data.tar.gz", TarGz.Of(files)),
        ]));
        return path;
    }

    /// <summary>A version as Debian writes and orders it: 0.2.0-rc.1 is 0.2.0~rc.1, which is older than 0.2.0.</summary>
    internal static string VersionOf(string version) => Allowed().IsMatch(version)
        ? version.Replace('-', '~')
        : throw new PackagingException($"version '{version}': use a version like 0.2.0, 0.2.0-rc.1 or 0.2.0+5");

    private static IEnumerable<PackageFile> AgentFiles(string agent) =>
        Directory.EnumerateFiles(agent, "*", SearchOption.AllDirectories)
            .Select(path => (Path: path, Name: Path.GetRelativePath(agent, path).Replace('\\', '/')))
            .Where(file => !IsForDebugging(file.Name))
            .OrderBy(file => file.Name, StringComparer.Ordinal)
            // Windows has no execute bit, so files without an extension count as executable.
            .Select(file => Path.HasExtension(file.Name)
                ? PackageFile.Text(Home + file.Name, File.ReadAllBytes(file.Path))
                : PackageFile.Program(Home + file.Name, File.ReadAllBytes(file.Path)));

    private static byte[] Zipped(string text) => Gzip.Of(Encoding.UTF8.GetBytes(text));

    private static bool IsForDebugging(string name) => Path.GetExtension(name) is ".pdb" or ".dbg";

    private static long KibibytesOf(IEnumerable<PackageFile> files) => files.Sum(f => (f.Content.Length + 1023L) / 1024);

    /// <summary>The checksums that <c>dpkg --verify</c> uses to find modified files.</summary>
    private static string SumsOf(IEnumerable<PackageFile> files) => string.Concat(
        files.Where(f => f.Type == System.Formats.Tar.TarEntryType.RegularFile)
            .OrderBy(f => f.Path, StringComparer.Ordinal)
#pragma warning disable CA5351 // required by the format; not used for security
            .Select(f => $"{Convert.ToHexStringLower(MD5.HashData(f.Content))}  {f.Path}\n"));
#pragma warning restore CA5351

    [GeneratedRegex("(?m)^Maintainer: (.+)$")]
    private static partial Regex MaintainerField();

    [GeneratedRegex(@"^[0-9]+(\.[0-9]+)*(-[0-9A-Za-z.]+)?(\+[0-9A-Za-z.]+)?\z")]
    private static partial Regex Allowed();
}
