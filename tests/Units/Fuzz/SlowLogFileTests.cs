using System.Text;
using MySqlHa.Administration;
using Xunit;

namespace MySqlHa.Tests.Units.Fuzz;

public sealed class SlowLogFileTests
{
    private const string Banner = "mysqld, Version: 8.4.2. started with:\nTcp port: 3306\nTime                 Id Command    Argument\n";

    private static readonly string[] Pieces =
    [
        "SELECT 1", "\n", "\r\n", "\n# Time: 2026-01-01T00:00:00Z\n", "\nuse other;\n", "\nSET timestamp=1;\n", "ü😀", "\0", new('x', 900),
    ];

    [Fact]
    public void Statements_are_read_as_they_were_written_and_a_cut_log_gives_no_other_entries()
    {
        for (var seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            var texts = Enumerable.Range(0, 5).Select(_ => string.Concat(random.GetItems(Pieces, random.Next(20))) + ";").ToList();
            var log = string.Concat(texts.Select((text, id) => (random.Next(3) == 0 ? Banner : "")
                + $"# Time: 2026-01-02T03:04:05.000006+01:00\n# User@Host: app[app] @  [::1]  Id: {id,5}\n"
                + $"# Query_time: 1.500000  Lock_time: 0.002000 Rows_sent: 3  Rows_examined: 4\nuse shop;\nSET timestamp=1;\n{text}\n"));
            var read = SlowLogFile.Read(new StringReader(log)).ToList();
            Assert.Equal((seed, texts.Count), (seed, read.Count));
            foreach (var (text, one) in texts.Zip(read))
            {
                Assert.Equal(
                    ("app@::1", "shop", 1500.0, 2.0, 3L, 4L, 2),
                    (one.Account, one.Schema, one.Milliseconds, one.LockMilliseconds, one.RowsSent, one.RowsExamined,
                        one.At.UtcDateTime.Hour));
                Assert.Equal(text.Length > SlowLogFile.LongestText ? text[..(one.Text.Length - 1)] + "…" : text, one.Text);
                Assert.DoesNotContain(Rune.ReplacementChar, one.Text.EnumerateRunes());
            }

            var from = random.Next(log.Length);
            Assert.All(
                SlowLogFile.Read(new StringReader(log[from..random.Next(from, log.Length)])).SkipLast(1), e => Assert.Contains(e, read));
        }
    }
}
