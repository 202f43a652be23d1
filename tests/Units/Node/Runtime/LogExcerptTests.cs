using Microsoft.Extensions.Logging;
using MySqlHa.Model;
using MySqlHa.Runtime;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Runtime;

/// <summary>What a report gets of a log.</summary>
public sealed class LogExcerptTests : IDisposable
{
    private const string Stamp = "2026-03-01T10:00:00.000000Z";
    private static readonly DateTimeOffset Since = new(2026, 3, 1, 9, 0, 0, TimeSpan.Zero);
    private readonly TemporaryDirectory _folder = new();

    private string Log => _folder.File("mysqld.log");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("mysqld's log can't be read; see 'mysqlha backup list'", "mysqld's log can't be read; see 'mysqlha backup list'")]
    [InlineData("Duplicate entry 'O'Brien' for key 't.PRIMARY'", "Duplicate entry …")]
    [InlineData("I/O for channel '': no way to 'a@b', Error_code: MY-002003", "I/O for channel '': no way to … Error_code: MY-002003")]
    [InlineData("hook ended: ‹token 17›, again", "hook ended: ‹…›, again")]
    [InlineData("config report_password=17 x=1", "config report_password=…")]
    [InlineData("authentication_ldap_simple_bind_root_pwd = 17", "authentication_ldap_simple_bind_root_pwd =…")]
    public void A_line_ends_where_data_may_begin(string line, string shared) => Assert.Equal(shared, Shareable.Line(line));

    [Fact]
    public void No_value_gets_through_whatever_characters_it_has()
    {
        string[] pieces = ["'", "\"", "\n", "\r\n", " ", "s", "t ", "it's ", "\\", "‹", "›", ", Error_code: MY-001062", "channel '", "…"];
        string[] messages =
        [
            "7 [ERROR] [MY-010584] [Repl] Replica SQL: Worker 1 failed executing transaction 'x'; Duplicate entry '#' for key 'k'",
            "7 [ERROR] [MY-010045] [Server] Event Scheduler: [app@%][shop.e] #",
            "7 [Warning] [MY-000000] [Server] A later version says '#' of \"#\"",
            "7 [Note] [MY-012469] [InnoDB] query id 9 updating UPDATE t SET n = #",
            "7 [ERROR] [MY-012869] [InnoDB] Record in index `i` was not found on update: TUPLE (info_bits=0): {#}",
            "0 [ERROR] [MY-013183] [InnoDB] Assertion failure\nQuery (7f): SELECT #\n 0: len 4; hex 00; asc #;;",
        ];
        var random = new Random(Scale.Seed);
        string Noise() => string.Concat(random.GetItems(pieces, random.Next(4)));
        string Filled(string message) => message.Replace("#", $"{Noise()}PLANTED{Noise()}PLANTED{Noise()}", StringComparison.Ordinal);
        File.WriteAllLines(Log, Enumerable.Range(0, 5_000).Select(n => $"{Stamp} {Filled(messages[n % messages.Length])}"));

        var lines = LogExcerpt.Of(Log, Since).Text.Split('\n');

        Assert.True(lines.Length > 5_000, $"seed {Scale.Seed}: only {lines.Length} lines");
        Assert.DoesNotContain(lines, line => line.Contains("PLANTED", StringComparison.Ordinal));
    }

    [Fact]
    public void It_has_the_period_of_both_files_with_stack_traces_and_counts_repetitions()
    {
        File.WriteAllText($"{Log}.1", "2026-03-01T09:59:59+01:00 old\n #1 0x1 old\n2026-03-01T09:00:00.5Z first\n");
        File.WriteAllText(
            Log, $"{Stamp} 5 again\n{Stamp} 6 again\n2026-03-01T11:00:00Z 7 again\n2026-03-01T12:00:00Z signal 6\n #0 0x55 abort\nrest\n");

        Assert.Equal(
            new ReportFile(
                "mysqld.log",
                $"2026-03-01T09:00:00.5Z first\n{Stamp} 5 again\n2026-03-01T11:00:00Z (2 more like the line before)\n"
                + "2026-03-01T12:00:00Z signal 6\n #0 0x55 abort\n…\n"),
            LogExcerpt.Of(Log, Since));
        Assert.Equal("there is no such file", LogExcerpt.Of(_folder.File("guard.log"), Since).Missing);
    }

    [Fact]
    public void Of_a_long_log_it_keeps_the_end_and_says_so()
    {
        File.WriteAllLines(Log, Enumerable.Range(0, 40_000).Select(n => $"{Stamp} this is line {n}"));

        var excerpt = LogExcerpt.Of(Log, Since);

        Assert.InRange(excerpt.Text.Length, LogExcerpt.Longest - 100, LogExcerpt.Longest);
        Assert.EndsWith("line 39999\n", excerpt.Text, StringComparison.Ordinal);
        Assert.Contains("only its newest lines", excerpt.Missing, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_agents_copy_has_no_quoted_text_and_no_message_of_an_exception()
    {
        using var log = new RecentLog(Log);
        var thrown = Assert.Throws<FormatException>(() => Guid.Parse("PLANTED"));

        log.Log(LogLevel.Error, 7001, $"it said {Quoted.Of("PLANTED")}", thrown, (text, _) => text);

        await Eventually.HoldsAsync("the copy is written", () => File.Exists(Log) && new FileInfo(Log).Length > 0);
        var text = LogExcerpt.Of(Log, DateTimeOffset.UtcNow.AddHours(-1)).Text;
        Assert.Contains("Error 7001 it said ‹…›\nSystem.FormatException\n   at ", text, StringComparison.Ordinal);
        Assert.DoesNotContain("PLANTED", await File.ReadAllTextAsync(Log), StringComparison.Ordinal);
    }
}
