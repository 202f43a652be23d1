using System.CommandLine;
using System.Text.RegularExpressions;
using MySqlHa.Infra.Plan;
using MySqlHa.Machines.Commands;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Documents;

/// <summary>The commands, settings and links in the documents are valid.</summary>
[Collection(CommandLineRun.Collection)]
public sealed partial class DocumentedCommandTests
{
    private static readonly RootCommand Machines = MachinesCommand.Build();

    [Fact]
    public void Every_documented_command_exists()
    {
        var commands = DocumentedCommand.Files.SelectMany(f => DocumentedCommand.In(f, Repository.Lines(f))).ToList();

        Assert.True(commands.Count(c => c.Whole) > 30, "so few commands in blocks were found that the search itself is broken");
        Repository.None(commands.Select(c => c.Check(CommandLineRun.Root, Machines)).OfType<string>());
    }

    [Theory]
    [InlineData("$ mysqlha explode", "has no 'explode'")]
    [InlineData("   $ mysqlha explain --explode", "has no --explode")]
    [InlineData("$ mysqlha switchover --too node2", "has no --too")]
    [InlineData("$ mysqlha pause now", "Unrecognized")]
    [InlineData("$ mysqlha reinit", "Required argument 'N' missing")]
    [InlineData("$ mysqlha reinit --nonsense", "has no --nonsense")]
    [InlineData("$ ./sandbox up --nodes 4", "3, 5 or 7")]
    [InlineData("$ ./sandbox kill-node leader --frozen   # thaws", "has no --frozen")]
    [InlineData("$ MYSQLHA_ADDRESS=db1 mysqlha wait --time 5s", "has no --time")]
    [InlineData("$ cd x && mysqlha ring turn | tail", "has no 'turn'")]
    [InlineData("eval \"$(mysqlha completion fish)\"", "fish")]
    public void An_invalid_code_block_is_detected(string line, string why) => Assert.Contains(why, ErrorsIn("```", line, "```"));

    [Theory]
    [InlineData("run `mysqlha switchover --too N`", "has no --too")]
    [InlineData("run `mysqlha voters 3\\|5\\|7 all`", "one word too many")]
    [InlineData("run `mysqlha election [begin\\|end] …`", "has no 'begin'")]
    [InlineData("run `./sandbox up --machines --knots 3`", "has no --knots")]
    [InlineData("run `./sandbox starts N`", "has no 'starts'")]
    public void An_invalid_inline_command_is_detected(string line, string why) => Assert.Contains(why, ErrorsIn(line));

    [Theory]
    [InlineData("run `mysqlha switchover [--to N] [--dry-run]`, `./sandbox …`, or `mysqlha drill [--kind mysqld\\|switchover]`")]
    [InlineData("`mysqlha failover --to N --accept-data-loss` and `mysqlha top` (`./sandbox mysql leader -- --table -e 'SELECT 1'`)")]
    public void A_synopsis_is_resolved_to_one_concrete_form(string line) => Assert.Equal("", ErrorsIn(line));

    [Fact]
    public void Every_documented_stack_setting_has_a_valid_key_and_value()
    {
        var sets = Lines()
            .SelectMany(l => Setting().Matches(l.Text).Select(m => (l.Place, Key: m.Groups[1].Value, Value: m.Groups[2].Value)))
            .Where(s => s.Key is not ("aws:region" or "sshPrivateKey")).ToList();

        Assert.NotEmpty(sets);
        Repository.None(sets.Select(s => s.Key.Split('.') is [var key, var inner]
            ? Problem(s.Place, key, $$"""{"{{inner}}":"{{s.Value}}"}""")
            : Problem(s.Place, s.Key, s.Value.Trim('\''))).OfType<string>());
        Assert.NotNull(Problem("here", "nodes", "4711"));
        Assert.NotNull(Problem("here", "knots", "3"));
    }

    [Fact]
    public void Every_link_points_to_an_existing_file_and_heading()
    {
        var links = Lines().Where(l => l.File.EndsWith(".md", StringComparison.Ordinal))
            .SelectMany(l => Link().Matches(l.Text).Select(m => (l.File, l.Place, To: m.Groups[1].Value))).ToList();

        Assert.True(links.Count > 40, "so few links were found that the search itself is broken");
        Repository.None(links.Select(l => CheckLink(l.File, l.Place, l.To)).OfType<string>());
        Assert.NotNull(CheckLink("docs/reference/api.md", "here", "no-such.md"));
        Assert.NotNull(CheckLink("docs/reference/api.md", "here", "../operation/security.md#no-such-heading"));
        Assert.Null(CheckLink("docs/reference/api.md", "here", "../../README.md"));
    }

    [Fact]
    public void Every_document_is_in_the_list_of_documents()
    {
        string[] indexes = ["docs/README.md", "docs/reference.md"];
        var listed = indexes.SelectMany(Repository.Lines).SelectMany(line => Link().Matches(line))
            .Select(link => $"docs/{link.Groups[1].Value.Split('#')[0]}");
        Repository.None(
            from file in DocumentedCommand.Files.Except(indexes).Except(listed)
            where file.StartsWith("docs/", StringComparison.Ordinal)
            select $"docs/README.md does not name {file}: add a link to it");
    }

    /// <summary>Without this option mysqld requires a folder that cloud machines lack. The tests' mysqld wrapper hides that.</summary>
    [Fact]
    public void Each_mysqld_that_a_runbook_starts_sets_secure_file_priv_to_NULL()
    {
        var runbooks = Lines().Where(l => l.File.StartsWith("docs/operation", StringComparison.Ordinal)).Select(l => l.Text);
        var starts = string.Join('\n', runbooks).Replace("\\\n", "", StringComparison.Ordinal).Split('\n')
            .Where(line => line.TrimStart().StartsWith("mysqld --", StringComparison.Ordinal)).ToList();
        Assert.NotEmpty(starts);
        Assert.All(starts, line => Assert.Contains(" --secure-file-priv=NULL", line, StringComparison.Ordinal));
    }

    private static string ErrorsIn(params string[] lines) => string.Join(
        '\n', DocumentedCommand.In("here", lines).Select(c => c.Check(CommandLineRun.Root, Machines)).OfType<string>());

    private static IEnumerable<(string File, string Place, string Text)> Lines() =>
        DocumentedCommand.Files.SelectMany(f => Repository.Lines(f).Select((text, i) => (f, $"{f}:{i + 1}", text)));

    private static string? Problem(string place, string key, string value)
    {
        try
        {
            // Some keys require one of these to be set too.
            var link = new Dictionary<string, string>
            {
                ["linkFrom"] = "admin@shop", ["linkPassword"] = "a", ["linkCa"] = "unverified", [key] = value,
            };
            var isOfStandby = key.StartsWith("standby", StringComparison.Ordinal);
            var values = key.StartsWith("link", StringComparison.Ordinal) ? link : new Dictionary<string, string>
            {
                ["clientsFrom"] = "[\"10.0.0.0/8\"]",
                ["instanceProfile"] = "mysql-backups",
                [isOfStandby ? "standbyOf" : "restoreFrom"] = "s3://my-backups",
                [isOfStandby ? "standbyKey" : "restoreKey"] = "MYSQLHA-BACKUP-KEY-1 5f0c1e0d2b7a9c44 c2VjcmV0",
                [key] = value,
            };
            _ = SettingsReader.Read("dev", "eu-central-1", values);
            return null;
        }
        catch (PlanException e)
        {
            return $"{place}: pulumi config set {key} {value}: {e.Message}";
        }
    }

    private static string? CheckLink(string file, string place, string to)
    {
        if (to.Contains("://", StringComparison.Ordinal))
        {
            return null;
        }

        var (path, heading) = to.Split('#', 2) is [var p, var h] ? (p, h) : (to, "");
        var folder = Path.GetDirectoryName(file) ?? "";
        var full = Path.GetFullPath(Path.Combine(Repository.Root, folder, path));
        var target = path.Length == 0 ? file : Path.GetRelativePath(Repository.Root, full);
        if (!Repository.Tracked.Any(f => f == target || f.StartsWith(target.TrimEnd('/') + "/", StringComparison.Ordinal)))
        {
            return $"{place}: the link points to {target}, which does not exist";
        }

        return heading.Length == 0 || Repository.Lines(target).Any(l => l.StartsWith('#') && Anchor(l) == heading)
            ? null
            : $"{place}: {target} has no heading #{heading}";
    }

    /// <summary>The anchor that the Markdown renderer generates for a heading.</summary>
    private static string Anchor(string heading) =>
        NoAnchor().Replace(heading.TrimStart('#').Trim().ToLowerInvariant(), "").Replace(' ', '-');

    // Secrets are skipped because their values come from files.
    [GeneratedRegex(@"pulumi config set (?!--secret)(?:--path )?([^\s`]+) ([^\s`<]+)")]
    private static partial Regex Setting();

    [GeneratedRegex(@"\]\(([^)\s]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex NoAnchor();
}
