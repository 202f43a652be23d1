using MySqlHa.Packaging;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Packaging;

/// <summary>Inspects the package with dpkg-deb, Debian's own tool.</summary>
public sealed class DebianPackageTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mysqlha-package-");
    private readonly string _agent;

    public DebianPackageTests()
    {
        _agent = _folder.CreateSubdirectory("agent").FullName;
        File.WriteAllText(Path.Combine(_agent, "mysqlha"), "\u007fELF GLIBC_2.2.5 GLIBC_2.34 GLIBC_2.17");
        File.WriteAllText(Path.Combine(_agent, "mysqlha.dbg"), "symbols");
        File.WriteAllText(Path.Combine(_agent, "libnative.so"), "odd");
    }

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact(Skip = "needs dpkg-deb", SkipUnless = nameof(Has.DpkgDeb), SkipType = typeof(Has))]
    public void Dpkg_reads_the_fields_of_a_package()
    {
        var package = DebianPackage.Write(_agent, "0.2.0-rc.1", "arm64", _folder.FullName);
        Assert.Equal(Path.Combine(_folder.FullName, "mysqlha_0.2.0~rc.1_arm64.deb"), package);
        Assert.Equal("mysqlha 0.2.0~rc.1 arm64", Dpkg("--show", "--showformat=${Package} ${Version} ${Architecture}", package));
        Assert.Contains("libc6 (>= 2.34),", Dpkg("--field", package, "Depends"), StringComparison.Ordinal);
    }

    [Fact(Skip = "needs dpkg-deb", SkipUnless = nameof(Has.DpkgDeb), SkipType = typeof(Has))]
    public void Files_belong_to_root_and_programs_are_executable()
    {
        var listed = Dpkg("--contents", DebianPackage.Write(_agent, "0.2.0", "amd64", _folder.FullName)).Split('\n')
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .ToDictionary(words => string.Join(' ', words[5..]), words => $"{words[0]} {words[1]}");
        Assert.All(listed.Values, value => Assert.EndsWith(" root/root", value, StringComparison.Ordinal));
        Assert.Equal("-rwxr-xr-x root/root", listed["./usr/lib/mysqlha/mysqlha"]);
        Assert.Equal("-rwxr-xr-x root/root", listed["./usr/lib/mysqlha/fence"]);
        Assert.Equal("-rw-r--r-- root/root", listed["./usr/lib/mysqlha/libnative.so"]);
        Assert.Equal("-rw-r--r-- root/root", listed["./usr/lib/systemd/system/mysqlha.service"]);
        Assert.Equal("drwxr-xr-x root/root", listed["./etc/mysqlha/"]);
        Assert.Contains("./usr/bin/mysqlha -> ../lib/mysqlha/mysqlha", listed.Keys);
        Assert.DoesNotContain("./usr/lib/mysqlha/mysqlha.dbg", listed.Keys);
    }

    [Fact(Skip = "needs dpkg-deb", SkipUnless = nameof(Has.DpkgDeb), SkipType = typeof(Has))]
    public void The_sample_is_a_configuration_file_under_a_name_that_starts_no_unit()
    {
        var package = DebianPackage.Write(_agent, "0.2.0", "amd64", _folder.FullName);
        var root = Path.Combine(_folder.FullName, "unpacked");
        _ = Dpkg("--extract", package, root);
        var sample = Assert.Single(Directory.GetFiles(Path.Combine(root, "etc/mysqlha")));
        Assert.Equal("/etc/mysqlha/agent.yaml.example", sample[root.Length..]);
        Assert.Equal(sample[root.Length..], Dpkg("--info", package, "conffiles"));
    }

    [Fact]
    public void The_same_agent_gives_the_same_bytes()
    {
        var first = File.ReadAllBytes(DebianPackage.Write(_agent, "0.2.0", "amd64", Path.Combine(_folder.FullName, "first")));
        File.SetLastWriteTimeUtc(Path.Combine(_agent, "mysqlha"), DateTime.UtcNow.AddDays(-3));
        Assert.Equal(first, File.ReadAllBytes(DebianPackage.Write(_agent, "0.2.0", "amd64", Path.Combine(_folder.FullName, "second"))));
    }

    [Theory]
    [InlineData("0.2.0", "0.2.0")]
    [InlineData("0.2.0-rc.1", "0.2.0~rc.1")]
    [InlineData("0.2.0+5", "0.2.0+5")]
    public void A_version_is_converted_so_that_debian_keeps_its_order(string version, string debian) =>
        Assert.Equal(debian, DebianPackage.VersionOf(version));

    [Theory]
    [InlineData("")]
    [InlineData("latest")]
    [InlineData("0.2.0; true")]
    [InlineData("0.2.0\nDepends: other")]
    public void An_invalid_version_is_refused(string version)
    {
        var refused = Assert.Throws<PackagingException>(() => DebianPackage.Write(_agent, version, "amd64", _folder.FullName));
        Assert.Contains($"version '{version}'", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_folder_without_an_agent_is_refused()
    {
        File.Delete(Path.Combine(_agent, "mysqlha"));
        var refused = Assert.Throws<PackagingException>(() => DebianPackage.Write(_agent, "0.2.0", "amd64", _folder.FullName));
        Assert.Contains("has no program mysqlha", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_changelog_of_a_package_has_its_version_first_and_later_times_for_later_versions()
    {
        const string Markdown = "# Changes\n\n## Unreleased\n\n- One thing\n  in two lines\n\n## 0.1.0\n\n**New**\n\n- First\n";
        Assert.Equal(
            """
            mysqlha (0.2.0) unstable; urgency=medium

              * One thing in two lines

             -- A <a@b.c>  Fri, 03 Jan 2020 00:00:00 +0000

            mysqlha (0.1.0) unstable; urgency=medium

              [ New ]
              * First

             -- A <a@b.c>  Thu, 02 Jan 2020 00:00:00 +0000


            """,
            Changelog.Of(Markdown, "0.2.0", "A <a@b.c>"));
    }

    private static string Dpkg(params string[] arguments)
    {
        var (exit, stdout, stderr) = new ProgramCall("dpkg-deb", arguments).Try();
        Assert.True(exit == 0 && stderr.Length == 0, stderr);
        return stdout.Trim();
    }
}
