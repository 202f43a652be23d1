using System.Text;
using MySqlHa.Model;
using MySqlHa.SqlText;
using Xunit;

namespace MySqlHa.Tests.Units.Verification;

/// <summary>Scripts of logged statements. A plus before a name stands for rows that are written to that table.</summary>
public sealed class NumberingsTests
{
    private const string Filled = "CREATE TABLE t (n INT); +t";
    private const string Numbered = $"{Filled}; ALTER TABLE t ADD id SERIAL";

    [Theory]
    [InlineData(Numbered, "t")]
    [InlineData($"{Filled}; ALTER TABLE t ADD id INT; ALTER TABLE t MODIFY id INT AUTO_INCREMENT PRIMARY KEY", "t")]
    [InlineData($"{Filled}; ALTER TABLE t ADD id INT UNIQUE; ALTER TABLE t CHANGE id i INT AUTO_INCREMENT", "t")]
    [InlineData($"{Filled}; ALTER TABLE t ADD id INT SERIAL DEFAULT VALUE, RENAME TO u", "u")]
    [InlineData($"{Filled}; CREATE TABLE u (LIKE t); +u; ALTER TABLE u ADD id SERIAL", "u")]
    [InlineData($"{Filled}; CREATE TABLE IF NOT EXISTS t (n INT); ALTER TABLE t ADD id SERIAL", "t")]
    [InlineData("ALTER TABLE k DROP PRIMARY KEY; +k; ALTER TABLE k ADD id SERIAL", "k")]
    [InlineData("ALTER TABLE k DROP old; +k; ALTER TABLE k ADD id INT AUTO_INCREMENT KEY", "k")]
    [InlineData($"{Numbered}; RENAME TABLE t TO x, k TO t, x TO k", "k")]
    [InlineData("RENAME TABLE `k#unproved` TO k", "k")]
    [InlineData("CREATE TABLE t (n INT); ALTER TABLE t ADD id SERIAL", "")]
    [InlineData("CREATE TABLE t (n INT PRIMARY KEY); +t; ALTER TABLE t ADD id SERIAL", "")]
    [InlineData($"{Filled}; ALTER TABLE t ADD PRIMARY KEY (n); ALTER TABLE t MODIFY n INT AUTO_INCREMENT", "")]
    [InlineData("ALTER TABLE k DROP note; +k; ALTER TABLE k MODIFY id BIGINT AUTO_INCREMENT", "")]
    [InlineData("ALTER TABLE k DROP note; +k; ALTER TABLE k DROP PRIMARY KEY, ADD id INT AUTO_INCREMENT PRIMARY KEY", "")]
    [InlineData("ALTER TABLE k DROP PRIMARY KEY; ALTER TABLE k ADD id SERIAL", "")]
    [InlineData($"{Numbered}; TRUNCATE t", "")]
    [InlineData($"{Numbered}; DROP TABLE k, t", "")]
    [InlineData($"{Numbered}; DROP SCHEMA s", "")]
    public void A_replay_leaves_only_tables_unproved_that_had_rows_and_no_key(string script, string unproved) =>
        Assert.Equal(unproved, string.Join(' ', After(script, isOwn: false).Unproved.Select(one => one.Table.Name)));

    [Fact]
    public void The_server_that_numbered_the_rows_holds_the_table_that_another_one_sets_aside()
    {
        const string SetAside = "RENAME TABLE t TO `t#unproved`";
        var origin = After(SetAside, isOwn: false, After(Numbered, isOwn: true));
        var other = After(SetAside, isOwn: true, After(Numbered, isOwn: false));

        Assert.Equal([new HeldTable(new("s", "t#unproved"), new("s", "t"))], origin.Held);
        Assert.Empty(origin.Unproved);
        Assert.True(Assert.Single(other.Unproved).IsAside);
        Assert.Empty(other.Held);
    }

    [Fact]
    public void A_listing_does_not_overrule_what_was_logged_meanwhile()
    {
        var numberings = After("", isOwn: false);
        numberings.BeginListing();
        _ = After($"{Filled}; +empty", isOwn: false, numberings);
        numberings.EndListing([new KeylessTable(new("s", "empty"))], [new("s", "x#unproved")], ignoresCase: false);

        _ = After("ALTER TABLE t ADD id SERIAL; ALTER TABLE empty ADD id SERIAL", isOwn: false, numberings);

        Assert.Equal(["x#unproved", "t", "empty"], numberings.Unproved.Select(one => one.Table.Name));
    }

    [Fact]
    public void Any_words_are_read_without_a_failure_and_a_saved_state_goes_on_like_the_original()
    {
        string[] verbs = ["ALTER TABLE t", "CREATE TABLE t", "RENAME TABLE t", "DROP TABLE", "DROP INDEX i ON t", "USE", "+t"];
        var words = "t u `t#unproved` ( ) , . ADD DROP TO RENAME LIKE SERIAL AUTO_INCREMENT PRIMARY KEY CHANGE COLUMN = ' /*".Split(' ');
        for (var seed = 0; seed < 2000; seed++)
        {
            var random = new Random(seed);
            string Step(string verb) => verb == "+t" ? verb : $"{verb} {string.Join(' ', random.GetItems(words, random.Next(6)))}";
            string Script() => string.Join("; ", random.GetItems(verbs, 6).Select(Step));
            var original = After(Script(), isOwn: false);
            var resumed = new Numberings(original.State);
            var rest = Script();

            Assert.Equal(After(rest, isOwn: false, original).Unproved.ToHashSet(), [.. After(rest, isOwn: false, resumed).Unproved]);
            Assert.InRange(TableStatement.NumberedIn(Encoding.UTF8.GetBytes(rest), "s").Count, 0, 6);
        }
    }

    private static Numberings After(string script, bool isOwn, Numberings? numberings = null)
    {
        numberings ??= new Numberings(NumberingState.Unknown with { Keyless = [] });
        foreach (var step in script.Split("; "))
        {
            if (step is ['+', .. var table])
            {
                numberings.Written(new TableName("s", table));
            }
            else
            {
                numberings.Add(new LoggedStatement("s", step), GtidSet.Empty, isOwn);
            }
        }

        return numberings;
    }
}
