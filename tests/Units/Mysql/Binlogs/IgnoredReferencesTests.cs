using MySqlHa.Binlogs;
using MySqlHa.SqlText;
using Xunit;

namespace MySqlHa.Tests.Units.Binlogs;

public sealed class IgnoredReferencesTests
{
    private static readonly string[] Kept =
    [
        "FOREIGN KEY k (a) REFERENCES u (id) ON DELETE CASCADE", "CONSTRAINT c FOREIGN KEY (a) REFERENCES s.u (id)",
        "DROP FOREIGN KEY k", "`references` INT COMMENT 'REFERENCES u'", "RENAME s.references", "at TIMESTAMP ON UPDATE NOW()",
    ];

    private static readonly string[][] Parts =
    [
        ["REFERENCES", "references"], ["u", "s.u", "`a b`.`on`"], ["", "(id)", "(a(3), b)"], ["", "MATCH FULL"],
        ["", "ON DELETE CASCADE", "ON DELETE SET NULL"], ["", "ON UPDATE NO ACTION", "ON UPDATE RESTRICT"],
    ];

    [Fact]
    public void Exactly_the_references_of_columns_are_found()
    {
        for (var seed = 0; seed < 1000; seed++)
        {
            var random = new Random(seed);
            var items = Enumerable.Range(0, 4).Select(_ => Item(random)).ToList();
            var written = new SqlTokens($"ALTER TABLE t {string.Join(", ", items.Select(item => item.Written))}");
            var expected = new SqlTokens($"ALTER TABLE t {string.Join(", ", items.Select(item => item.Left))}");

            var left = Enumerable.Range(0, written.Count).Except(IgnoredReferences.In(written));

            Assert.Equal(Enumerable.Range(0, expected.Count).Select(expected.Raw), left.Select(written.Raw));
        }
    }

    private static (string Written, string Left) Item(Random random)
    {
        var kept = Kept[random.Next(Kept.Length)];
        var reference = string.Join(' ', Parts.Select(part => part[random.Next(part.Length)]));
        return random.Next(2) == 0 ? (kept, kept) : ($"ADD p INT {reference} AFTER a", "ADD p INT AFTER a");
    }
}
