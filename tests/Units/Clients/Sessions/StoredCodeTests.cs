using System.Text;
using MySqlHa.Model;
using MySqlHa.Sessions;
using Xunit;

namespace MySqlHa.Tests.Units.Sessions;

public sealed class StoredCodeTests
{
    [Theory]
    [InlineData("BEGIN DECLARE n INT; SELECT COUNT(*) INTO n FROM t; SET n = n + @read; UPDATE t SET role = n; END", SqlTraits.None)]
    [InlineData("IF @skip = 1 THEN INSERT INTO log VALUES (@user); END IF", SqlTraits.None)]
    [InlineData("BEGIN UPDATE t SET n = 1; SELECT ROW_COUNT(); SELECT FOUND_ROWS(); END", SqlTraits.None)]
    [InlineData("BEGIN UPDATE t SET n = 1; IF a THEN DELETE FROM t; END IF; SELECT ROW_COUNT(); END", SqlTraits.None)]
    [InlineData("BEGIN IF a THEN DELETE FROM t; END IF; UPDATE t SET n = 1; SELECT ROW_COUNT(); END", SqlTraits.None)]
    [InlineData("IF a THEN DELETE FROM t; SELECT ROW_COUNT(); END IF", SqlTraits.None)]
    [InlineData("BEGIN IF a THEN DELETE FROM t; END IF; SELECT ROW_COUNT(); END", SqlTraits.ReadsRowCount)]
    [InlineData("CASE a WHEN 1 THEN DELETE FROM t; ELSE SELECT ROW_COUNT(); END CASE", SqlTraits.ReadsRowCount)]
    [InlineData("BEGIN WHILE a DO DELETE FROM t; END WHILE; SELECT ROW_COUNT(); END", SqlTraits.ReadsRowCount)]
    [InlineData("BEGIN b: BEGIN LEAVE b; DELETE FROM t; END b; SELECT ROW_COUNT(); END", SqlTraits.ReadsRowCount)]
    [InlineData("BEGIN DECLARE EXIT HANDLER FOR 1 BEGIN DO 0; DELETE FROM t; END; DO ROW_COUNT(); END", SqlTraits.ReadsRowCount)]
    [InlineData("BEGIN CALL q(); SELECT ROW_COUNT(); END", SqlTraits.ReadsRowCount)]
    [InlineData("BEGIN INSERT t (v) VALUES (1); IF a THEN DO LAST_INSERT_ID(); END IF; END", SqlTraits.None)]
    [InlineData("BEGIN IF a THEN INSERT t (v) VALUES (1); END IF; DO LAST_INSERT_ID(); END", SqlTraits.ReadsInsertId)]
    [InlineData("BEGIN INSERT IGNORE t (v) VALUES (1); DO LAST_INSERT_ID(); END", SqlTraits.ReadsInsertId)]
    [InlineData("BEGIN INSERT t (v) SELECT 1; DO @@identity; END", SqlTraits.ReadsInsertId)]
    [InlineData("BEGIN INSERT t SET v = 1 ON DUPLICATE KEY UPDATE v = 2; DO LAST_INSERT_ID(); END", SqlTraits.ReadsInsertId)]
    [InlineData("BEGIN DECLARE CONTINUE HANDLER FOR 1062 DO 0; INSERT t SET v = 1; DO LAST_INSERT_ID(); END", SqlTraits.ReadsInsertId)]
    [InlineData("BEGIN DECLARE c CURSOR FOR SELECT 1; RETURN FOUND_ROWS(); END", SqlTraits.ReadsFoundRows)]
    [InlineData("IF a THEN SELECT REPLACE(a, 1, 2) INTO @b; END IF", SqlTraits.HidesState)]
    [InlineData("IF a THEN SET time_zone = b; END IF", SqlTraits.Sets)]
    [InlineData("WHILE a DO SET ROLE NONE; END WHILE", SqlTraits.SetsRole)]
    public void A_body_has_its_effects(string body, SqlTraits expected) =>
        Assert.Equal(expected, Reached([new("d", "p", StoredKind.Procedure, "", body)], "CALL p()", "d"));

    [Theory]
    [InlineData("INSERT t VALUES (1)", "d", true)]
    [InlineData("update `D`.`V` set n = 1", "other", true)]
    [InlineData("GRANT INSERT ON d.t TO a", "d", false)]
    [InlineData("CREATE DEFINER = 'a'@'%' PROCEDURE p() INSERT t VALUES (1)", "d", false)]
    [InlineData("CREATE VIEW w AS SELECT 1; INSERT t VALUES (1)", "d", true)]
    [InlineData("SELECT * FROM t, v", "d", false)]
    [InlineData("INSERT t VALUES ('d')", "other", false)]
    public void Only_a_write_to_its_table_or_a_view_of_it_reaches_a_trigger(string sql, string schema, bool reaches)
    {
        StoredDefinition[] code = [new("d", "t", StoredKind.Trigger, "", "DO @a := 1"), new("d", "v", StoredKind.View, "", "TABLE t")];
        Assert.Equal(reaches, Reached(code, sql, schema) == SqlTraits.HidesState);
    }

    [Fact]
    public void A_function_has_the_effects_of_exactly_those_that_it_reaches()
    {
        const int Count = 12;
        for (var seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            var callee = Enumerable.Range(0, Count).Select(_ => random.Next(Count)).ToList();
            var code = callee.Select((to, from) => new StoredDefinition(
                $"d{from % 2}", $"f{from}", StoredKind.Function, "",
                from == 0 ? "RETURN GET_LOCK(1, 0)" : $"RETURN d{to % 2}.F{to}('f0')"));
            var end = Enumerable.Range(0, Count).Aggregate(1, (at, _) => at == 0 ? 0 : callee[at]);

            Assert.Equal((seed, end == 0), (seed, Reached([.. code], "SELECT f1()", "d1") == SqlTraits.TakesLock));
        }
    }

    [Fact]
    public void An_insert_gives_the_columns_whose_first_value_is_not_null_or_default()
    {
        string[] values = ["NULL", "default", "'NULL'", "NULL + 1", "f(NULL, (2))", "'),('", "?", "DEFAULT(c0)"];
        for (var seed = 0; seed < 1000; seed++)
        {
            var random = new Random(seed);
            var row = random.GetItems(values, random.Next(6));
            var names = row.Select((_, at) => seed % 2 == 0 ? $"c{at}" : $"#{at + 1}").ToList();
            var columns = seed % 2 == 0 ? $"({string.Join(", ", names.Select(name => $"`{name}`"))})" : "";
            var sql = $"INSERT INTO d.t {columns} VALUES ({string.Join(',', row)}), (1); SELECT LAST_INSERT_ID()";

            var insert = Assert.Single(SqlFacts.Of(Encoding.UTF8.GetBytes(sql)).Effects.IdSources);

            Assert.Equal(("d", "t"), (insert.Schema, insert.Table));
            Assert.Equal(names.Where((_, at) => row[at] is not ("NULL" or "default")), insert.Given);
        }
    }

    private static SqlTraits Reached(StoredDefinition[] code, string sql, string schema) =>
        new CodeIndex("", CodeIndex.Summarize(code).Objects!)
            .ReachedBy(SqlFacts.Of(Encoding.UTF8.GetBytes(sql), default, schema).Effects).Traits;
}
