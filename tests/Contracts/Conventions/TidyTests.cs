using System.Text.RegularExpressions;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Conventions;

/// <summary>Rules that keep the repository readable and free of machine-specific details.</summary>
public sealed partial class TidyTests
{
    private const int LongestFile = 400;
    private const int LongestType = 600;
    private const int LongestLine = 140;

    // The simulator's model of a server, and its checkers. Do not add to this list.
    private static readonly string[] StillToSplit = ["SimMysqld", "SimEffects", "Checkers"];

    // Concatenated so that this file does not match its own search.
    private static readonly string[] Hosts =
        ["deb." + "debian.org", "api.nuget" + ".org", "registry.npmjs" + ".org", "proxy.golang" + ".org", "archive.ubuntu" + ".com"];

    [Fact]
    public void No_source_file_has_more_than_400_lines() =>
        Repository.None(
            from file in Repository.Sources
            let lines = Repository.Lines(file).Length
            where lines > LongestFile
            select $"{file} has {lines}");

    /// <summary>Prevents partial classes from hiding a large type.</summary>
    [Fact]
    public void No_type_has_more_than_600_lines_over_all_its_files() =>
        Repository.None(
            from file in Repository.Sources
            let lines = Repository.Lines(file)
            let type = lines.Select(l => PartialType().Match(l)).FirstOrDefault(m => m.Success)?.Groups[1].Value
            where type is not null && !StillToSplit.Contains(type)
            group lines.Length by (Folder: Path.GetDirectoryName(file), type) into same
            where same.Sum() > LongestType
            select $"{same.Key.Folder}/{same.Key.type} has {same.Sum()}");

    [Fact]
    public void No_source_line_has_more_than_140_columns() =>
        Repository.None(
            from file in Repository.Sources
            from line in Repository.Lines(file).Select((text, index) => (text.Length, Number: index + 1))
            where line.Length > LongestLine
            select $"{file}:{line.Number} has {line.Length}");

    /// <summary>Journald's MESSAGE_ID is derived from the number, and users search for it.</summary>
    [Fact]
    public void Each_log_message_has_a_unique_number() =>
        Repository.None(
            from file in Repository.Sources.Where(f => f.StartsWith("agent/", StringComparison.Ordinal))
            from line in Repository.Lines(file)
            let number = LogLine().Match(line)
            where number.Success
            group file by number.Groups[1].Value into same
            where same.Count() > 1
            select $"{same.Key} is used in {string.Join(" and ", same)}");

    [Fact]
    public void The_c_library_is_declared_once_for_the_agent_and_once_for_the_tests() => Assert.Equal(
        ["agent/Shared/Linux/Libc.cs", "tests/Support/TestLibc.cs"],
        Repository.Sources.Where(file => Repository.Lines(file).Any(NativeImport().IsMatch)));

    [Fact]
    public void Own_namespaces_are_never_used_globally() =>
        Repository.None(
            from file in Repository.Tracked.Where(f => f.EndsWith(".cs", StringComparison.Ordinal) || Project().IsMatch(f))
            from line in Repository.Lines(file)
            where GlobalUsing().IsMatch(line)
            select $"{file}: {line.Trim()}");

    [Fact(Skip = "needs a git clone", SkipUnless = nameof(Has.Git), SkipType = typeof(Has))]
    public void The_root_has_only_the_allowed_entries() =>
        Repository.None(Repository.InIndex!.Select(f => f.Split('/')[0]).Distinct().Except(Repository.RootEntries));

    [Fact]
    public void No_tracked_file_contains_a_machine_path_or_a_registry_host() =>
        Repository.None(
            from file in Repository.Tracked.Where(f => !Binary().IsMatch(f))
            from line in Repository.Lines(file).Select((text, index) => (text, Number: index + 1))
            where MachinePath().IsMatch(line.text) || Hosts.Any(h => line.text.Contains(h, StringComparison.OrdinalIgnoreCase))
            select $"{file}:{line.Number}: {line.text.Trim()}");

    [Theory]
    [InlineData("cd /" + "work/main", true)]
    [InlineData("in /" + "home/ann/src", true)]
    [InlineData("tests/" + "work/x", false)]
    public void Machine_paths_are_recognised(string line, bool machine) => Assert.Equal(machine, MachinePath().IsMatch(line));

    [GeneratedRegex(@"\[LoggerMessage\(([0-9]+),")]
    private static partial Regex LogLine();

    [GeneratedRegex(@"^\s*\[(Library|Dll)Import")]
    private static partial Regex NativeImport();

    // A path that follows a placeholder or another folder is not machine-specific.
    [GeneratedRegex(@"(^|[^A-Za-z0-9_.}>-])/(work|farm|root|home/[a-z]+)(/|\b)")]
    private static partial Regex MachinePath();

    [GeneratedRegex(@"^\s*global\s+using\s+(static\s+)?([\w]+\s*=\s*)?MySqlHa|<Using\s+Include=""MySqlHa")]
    private static partial Regex GlobalUsing();

    [GeneratedRegex(@"\.(csproj|props|targets)$")]
    private static partial Regex Project();

    [GeneratedRegex(@"\bpartial (?:class|record|struct) (\w+)")]
    private static partial Regex PartialType();

    [GeneratedRegex(@"\.(png|ico|jpg|gif)$")]
    private static partial Regex Binary();
}
