using MySqlHa.Administration;
using MySqlHa.Model;
using MySqlHa.SqlText;
using Xunit;

namespace MySqlHa.Tests.Units.Administration;

/// <summary>The states of scheduled events, from a list and the logged statements since.</summary>
public sealed class EventStatesTests
{
    private static readonly string[] Names = ["a", "do", "enable", "event"];

    [Theory]
    [InlineData("CREATE DEFINER=event@event EVENT e ON SCHEDULE EVERY 1 DAY DO ALTER EVENT e DISABLE", EventState.Enabled)]
    [InlineData("create definer = current_user() event e on schedule at now() disable on slave do do 1", EventState.DisabledOnReplica)]
    [InlineData("ALTER DEFINER = 'a'@'%' EVENT s.e COMMENT 'DISABLE'", EventState.Unchanged)]
    [InlineData("DROP EVENT IF EXISTS `e`", EventState.Dropped)]
    public void The_state_is_read_from_the_head_of_a_statement(string text, EventState state)
    {
        var read = EventStatement.Read("s", new SqlTokens(text))!;
        Assert.Equal((new TableName("s", "e"), state), (read.Event, read.State));
    }

    [Theory]
    [InlineData("CREATE TABLE event (i INT)")]
    [InlineData("CREATE DEFINER = a@b PROCEDURE p() ALTER EVENT e DISABLE")]
    [InlineData("CREATE DEFINER = a@b VIEW event AS SELECT 1")]
    [InlineData("ALTER DEFINER")]
    public void Other_statements_are_about_no_event(string text) => Assert.Null(EventStatement.Read("s", new SqlTokens(text)));

    /// <summary>The list may have been read after the first statement, whose transaction was not counted yet.</summary>
    [Fact]
    public void Any_list_and_the_statements_since_give_the_last_states()
    {
        for (var seed = 0; seed < 2000; seed++)
        {
            var random = new Random(seed);
            var enabled = new Dictionary<string, bool>();
            var log = new List<EventStatement>();
            var lists = new List<TableName[]> { Array.Empty<TableName>() };
            for (var step = 0; step < 12; step++)
            {
                log.Add(EventStatement.Read("s", new SqlTokens(Step(random, enabled)))!);
                lists.Add([.. enabled.Where(one => !one.Value).Select(one => new TableName("s", one.Key))]);
            }

            var from = random.Next(log.Count);
            var states = new EventStates(lists[from + random.Next(2)], log.Skip(from), foldsSchemas: false);
            Assert.All(enabled, one => Assert.True(one.Value == (states.Of(new("s", one.Key)) == EventState.Enabled), $"seed {seed}"));
        }
    }

    [Theory]
    [InlineData("DO 1; create table t (i INT) engine merge union = (a)", "merge")]
    [InlineData("/*!40101 ALTER TABLE t ENGINE = 'Blackhole' */", "Blackhole")]
    [InlineData("CREATE TABLE t (i INT) ENGINE = MyISAM COMMENT '; CREATE TABLE u (i INT) ENGINE = MERGE'", null)]
    [InlineData("CREATE ALGORITHM = MERGE VIEW v AS SELECT engine = 'merge' FROM t", null)]
    public void An_engine_with_a_meaning_of_its_own_is_found_in_a_clients_text(string text, string? engine) =>
        Assert.Equal(engine, OwnEngines.NamedIn(System.Text.Encoding.UTF8.GetBytes(text)));

    /// <summary>Returns a statement that a server would accept, and applies it.</summary>
    private static string Step(Random random, Dictionary<string, bool> enabled)
    {
        var (name, other) = (Names[random.Next(Names.Length)], Names[random.Next(Names.Length)]);
        var state = random.GetItems(["", "", "ENABLE", "DISABLE", "DISABLE ON REPLICA"], 1)[0];
        var written = random.GetItems([name, $"`{name}`", $"s.{name.ToUpperInvariant()}"], 1)[0];
        if (!enabled.Remove(name, out var was))
        {
            enabled[name] = state is "" or "ENABLE";
            return $"CREATE EVENT {written} ON SCHEDULE EVERY 1 DAY {state} DO ALTER EVENT a RENAME TO b ENABLE";
        }

        if (random.Next(5) == 0)
        {
            return $"DROP EVENT {written}";
        }

        var next = enabled.ContainsKey(other) ? name : other;
        enabled[next] = state.Length == 0 ? was : state == "ENABLE";
        return $"ALTER EVENT {written} {(next == name ? "" : $"RENAME TO {next}")} {state} COMMENT 'x'";
    }
}
