using System.Text.RegularExpressions;
using MySqlHa.Tests.Support;
using Xunit;
using YamlDotNet.RepresentationModel;

namespace MySqlHa.Tests.Contracts.Conventions;

/// <summary>Runs the commands of the release workflow, with a stub in place of <c>gh</c>.</summary>
public sealed partial class ReleaseWorkflowTests : IDisposable
{
    private const string Tag = "v0.2.0";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mysqlha-release-");
    private readonly YamlMappingNode _workflow = Read();

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void A_tag_builds_every_part_and_only_the_job_that_publishes_may_write()
    {
        Assert.Equal("v*", $"{_workflow["on"]["push"]["tags"][0]}");
        Assert.Contains("tools/package --release \"$GITHUB_REF_NAME\"", Steps("build").Select(Command));
        Assert.Equal("read", $"{_workflow["jobs"]["build"]["permissions"]["contents"]}");
        Assert.All(Steps("build").Concat(Steps("publish")).Where(s => s.Children.ContainsKey("uses")), step =>
            Assert.Matches(Pinned(), $"{step["uses"]}"));
    }

    [Fact]
    public void Nothing_is_published_before_the_tests_and_the_nightly_run_have_passed()
    {
        var jobs = _workflow["jobs"];
        var publish = (YamlMappingNode)jobs["publish"];
        Assert.Equal(["tests", "nightly", "build"], ((YamlSequenceNode)publish["needs"]).Children.Select(job => $"{job}"));
        Assert.DoesNotContain("if", publish.Children.Keys.Select(key => $"{key}"));
        Assert.Equal("./.github/workflows/tests.yaml", $"{jobs["tests"]["uses"]}");
        Assert.Equal("./.github/workflows/nightly.yaml", $"{jobs["nightly"]["uses"]}");
    }

    [Fact(Skip = "needs gpg", SkipUnless = nameof(Has.Gpg), SkipType = typeof(Has))]
    public void A_release_has_all_files_with_checksums_and_a_valid_signature()
    {
        var release = _folder.CreateSubdirectory("release").FullName;
        File.WriteAllText(Path.Combine(release, "mysqlha_0.2.0_amd64.deb"), "package");
        File.WriteAllText(Path.Combine(release, "mysqlha.0.2.0.nupkg"), "tool");
        File.WriteAllText(Path.Combine(release, "notes.md"), "- New\n");
        var programs = _folder.CreateSubdirectory("bin").FullName;
        File.WriteAllText(Path.Combine(programs, "gh"), "#!/bin/sh\nprintf '%s\\n' \"$@\" >\"$HOME/asked\"\n");
        var key = Bash(
            """
            chmod 755 bin/gh
            gpg --batch --quiet --passphrase '' --quick-generate-key 'a test' ed25519 sign never 2>/dev/null
            gpg --armor --export-secret-keys
            gpgconf --kill all
            """);

        foreach (var step in Steps("publish").Where(s => s.Children.ContainsKey("run")))
        {
            _ = Bash(Command(step), ("KEY", key));
        }

        var asked = File.ReadAllText(Path.Combine(_folder.FullName, "asked")).Trim().ReplaceLineEndings(" ");
        const string Words = $"release create {Tag} --repo owner/name --verify-tag --title 0.2.0 --notes-file notes.md release/";
        Assert.StartsWith(Words, asked, StringComparison.Ordinal);
        Assert.Equal(
            ["SHA256SUMS", "SHA256SUMS.asc", "mysqlha.0.2.0.nupkg", "mysqlha_0.2.0_amd64.deb", "release-key.asc"],
            asked.Split(" release/")[1..].Order(StringComparer.Ordinal));
        var sums = Bash("cd release && sha256sum --check --strict SHA256SUMS").Trim().Split('\n');
        Assert.Equal(["mysqlha.0.2.0.nupkg: OK", "mysqlha_0.2.0_amd64.deb: OK"], sums.Order(StringComparer.Ordinal));
        _ = Bash("cd release && gpg --quiet --verify SHA256SUMS.asc SHA256SUMS 2>&1");
    }

    [Fact(Skip = "needs gpg", SkipUnless = nameof(Has.Gpg), SkipType = typeof(Has))]
    public void Without_a_key_nothing_is_published()
    {
        var sign = Steps("publish").Single(s => s.Children.TryGetValue("name", out var name) && $"{name}" == "sign");
        var (code, said) = Run(Command(sign), ("KEY", ""));
        Assert.Equal(1, code);
        Assert.Contains("the secret RELEASE_KEY is not set", said, StringComparison.Ordinal);
    }

    [Fact]
    public void A_tag_that_does_not_match_the_sources_is_refused_with_every_mismatch()
    {
        var (code, said) = Run($"'{Repository.Root}/tools/package' --release v99.0.0");
        Assert.Equal(1, code);
        Assert.StartsWith("package: tag 'v99.0.0': agent/Directory.Build.props has VersionPrefix ", said, StringComparison.Ordinal);
        Assert.EndsWith("; CHANGELOG.md has no section '## 99.0.0'\n", said, StringComparison.Ordinal);
    }

    private static YamlMappingNode Read()
    {
        var yaml = new YamlStream();
        yaml.Load(new StringReader(File.ReadAllText(Path.Combine(Repository.Root, ".github/workflows/release.yaml"))));
        return (YamlMappingNode)yaml.Documents[0].RootNode;
    }

    private static string Command(YamlMappingNode step) => step.Children.TryGetValue("run", out var run) ? $"{run}" : "";

    private IEnumerable<YamlMappingNode> Steps(string job) =>
        ((YamlSequenceNode)_workflow["jobs"][job]["steps"]).Children.Cast<YamlMappingNode>();

    private string Bash(string script, params (string Name, string Value)[] environment)
    {
        var (code, said) = Run(script, environment);
        Assert.True(code == 0, $"{script}: {said}");
        return said;
    }

    /// <summary>Runs the script as a CI runner does. Returns the exit code, and stdout merged with stderr.</summary>
    private (int Code, string Said) Run(string script, params (string Name, string Value)[] environment)
    {
        var bash = new ProgramCall("bash", "-e", "-c", $"exec 2>&1\n{script}") { Folder = _folder.FullName };
        bash.Variables["PATH"] = $"{_folder.FullName}/bin:{Environment.GetEnvironmentVariable("PATH")}";
        bash.Variables["HOME"] = _folder.FullName;
        bash.Variables["TMPDIR"] = _folder.FullName;
        bash.Variables["GITHUB_REF_NAME"] = Tag;
        bash.Variables["GITHUB_REPOSITORY"] = "owner/name";
        foreach (var (name, value) in environment)
        {
            bash.Variables[name] = value;
        }

        var (exit, output, _) = bash.Try();
        return (exit, output);
    }

    [GeneratedRegex("^actions/[a-z-]+@[0-9a-f]{40}$")]
    private static partial Regex Pinned();
}
