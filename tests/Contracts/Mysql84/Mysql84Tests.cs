using System.Collections.Immutable;
using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using System.Text.RegularExpressions;
using MySqlHa.Supervision;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Mysql84;

/// <summary>Cloud machines run MySQL 8.4, but tests mostly run on a newer version. Checks that every name used exists in 8.4.</summary>
public sealed partial class Mysql84Tests
{
    // Options of every MySQL program, a plugin of Ubuntu's server, and a file name that users may not set.
    private static readonly string[] OtherOptions =
        ["defaults-file", "defaults-extra-file", "no-defaults", "version", "mysqlx", "auto-cnf"];

    // These plugins were loaded in the server from which the names were exported.
    private static readonly string[] Plugins = ["semisync_source.so", "semisync_replica.so", "mysql_clone.so"];

    [Fact]
    public void Every_name_in_the_agents_statements_is_known()
    {
        var texts = AgentTexts();
        Assert.Contains(texts, text => text.Contains("performance_schema.replication_applier_status_by_worker", StringComparison.Ordinal));
        Repository.None(
            from text in texts.Append(File.ReadAllText(Path.Combine(Repository.Root, "agent/ApplicationLeases/election.sql")))
            where text != "SHOW MASTER STATUS" // only for a link's source with MySQL 8.0
            from name in Mysql84Names.UnknownIn(text)
            select $"{name}, in: {(text.Length > 200 ? text[..200] : text)}");
    }

    [Fact]
    public void Every_setting_and_argument_that_mysqld_gets_is_known()
    {
        var arguments = Repository.Sources.Where(f => f.StartsWith("agent/Supervision/", StringComparison.Ordinal))
            .SelectMany(f => ArgumentPattern().Matches(File.ReadAllText(Path.Combine(Repository.Root, f)))).Select(m => m.Groups[1].Value)
            .ToList();
        Assert.Contains("validate-config", arguments);
        var options = new MysqldOptions
        {
            Command = "mysqld", DataDirectory = "/d", RunDirectory = "/r", Host = "127.0.0.1", ServerId = 1, ErrorLog = "/e",
        };
        var files = MysqldSettings.RenderPrivate(options) + MysqldSettings.RenderForInitialisation(options);
        var settings = SettingPattern().Matches(files).Select(m => m.Groups[1].Value).ToList();
        Assert.Contains("rpl_semi_sync_source_enabled", settings);
        Repository.None(
            arguments.Concat(settings).Concat(MysqldSettings.Kept).Select(name => name.Replace('_', '-')).Except(OtherOptions)
                .Where(name => !Mysql84Names.HasOption(name)));
    }

    [Fact]
    public void Every_plugin_that_mysqld_loads_is_known() =>
        Assert.Equal(
            Plugins.Order(),
            AgentTexts().SelectMany(t => PluginPattern().Matches(t)).Select(m => m.Value).Distinct().Order());

    [Fact]
    public void Every_error_number_that_the_agent_handles_is_known()
    {
        var numbers = Repository.Sources.Where(f => f.StartsWith("agent/Replication/", StringComparison.Ordinal))
            .SelectMany(f => Repository.Lines(f)).Where(line => ErrorPattern().IsMatch(line))
            .SelectMany(line => NumberPattern().Matches(line)).Select(m => int.Parse(m.Value)).ToList();
        Assert.Contains(1045, numbers);
        Assert.All(numbers, number => Assert.True(Mysql84Names.HasError(number), $"error {number}"));
    }

    [Fact]
    public void Every_name_in_the_documents_is_known() =>
        Repository.None(
            from file in Repository.Tracked.Where(f => DocumentPattern().IsMatch(f))
            from name in Mysql84Names.UnknownNamesIn(File.ReadAllText(Path.Combine(Repository.Root, file)))
            select $"{file}: {name}");

    /// <summary>Names that exist in 9.7 but not in 8.4.</summary>
    [Theory]
    [InlineData("SELECT @@global.version_with_update", "version_with_update")]
    [InlineData("SET GLOBAL read_only = ON, GLOBAL replica_allow_higher_version_source = ON", "replica_allow_higher_version_source")]
    [InlineData("SELECT NAME FROM performance_schema.setup_loggers", "performance_schema.setup_loggers")]
    [InlineData("SELECT h.IP, h.COUNT_ACCOUNT_LOCKED_ERRORS FROM performance_schema.host_cache h", "COUNT_ACCOUNT_LOCKED_ERRORS")]
    [InlineData("GRANT CREATE_SPATIAL_REFERENCE_SYSTEM ON *.* TO 'a'@'%'", "CREATE_SPATIAL_REFERENCE_SYSTEM")]
    [InlineData(
        "SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Count_hit_tmp_table_size'",
        "Count_hit_tmp_table_size")]
    [InlineData("SELECT a FROM t QUALIFY a = 1", "QUALIFY")]
    [InlineData("SELECT a, @@global.read_only FROM mysql.user u WHERE u.Host = 'QUALIFY'", null)]
    public void A_name_of_a_newer_series_is_found(string statement, string? name) =>
        Assert.Equal(name is null ? [] : [name], Mysql84Names.UnknownIn(statement));

    [Theory]
    [InlineData("container_aware", false)]
    [InlineData("performance-schema-logger", false)]
    [InlineData("innodb_redo_log_capacity", true)]
    public void An_option_of_a_newer_series_is_found(string option, bool known) => Assert.Equal(known, Mysql84Names.HasOption(option));

    private static ImmutableArray<string> AgentTexts() =>
    [
        .. Directory.GetDirectories(Path.Combine(Repository.Root, "agent")).SelectMany(folder => Directory.GetFiles(folder, "*.csproj"))
            .Select(project => $"MySqlHa.{Path.GetFileNameWithoutExtension(project)}").Append("mysqlha")
            .SelectMany(name => Texts(Assembly.Load(name).Location)),
    ];

    /// <summary>Returns all string literals of the compiled assembly. Concatenated constants appear as one string.</summary>
    private static ImmutableArray<string> Texts(string assembly)
    {
        using var file = new PEReader(File.OpenRead(assembly));
        var metadata = file.GetMetadataReader();
        var texts = ImmutableArray.CreateBuilder<string>();
        for (var text = MetadataTokens.UserStringHandle(1); !text.IsNil; text = metadata.GetNextHandle(text))
        {
            texts.Add(metadata.GetUserString(text));
        }

        return texts.ToImmutable();
    }

    [GeneratedRegex(@"""--([a-z][a-z-]+)")]
    private static partial Regex ArgumentPattern();

    [GeneratedRegex(@"(?m)^(\w+) = ")]
    private static partial Regex SettingPattern();

    [GeneratedRegex(@"^docs/.*\.md$")]
    private static partial Regex DocumentPattern();

    [GeneratedRegex(@"\w+\.so\b")]
    private static partial Regex PluginPattern();

    [GeneratedRegex(@"ErrorNumber\(|const int \w+ = [1-9][0-9]{3};")]
    private static partial Regex ErrorPattern();

    [GeneratedRegex(@"\b(?!1024)[1-9][0-9]{3}\b")]
    private static partial Regex NumberPattern();
}
