using System.Reflection;
using MySqlHa.Tests.Simulator;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Beliefs;

/// <summary>The table, the model, the courses and docs/protocol.md are consistent.</summary>
public sealed class BeliefTableTests
{
    [Fact]
    public void The_assumptions_match_the_table_in_the_protocol_document()
    {
        var lines = File.ReadAllLines(Path.Combine(Repository.Root, "docs", "protocol.md"));
        var rows = lines.SkipWhile(l => l != "| assumption | MySQL | model | shown by |").Skip(2).TakeWhile(l => l.StartsWith('|'));
        Assert.Equal(BeliefTable.Rows.Select(b => b.Row), rows);
    }

    [Fact]
    public void Every_assumption_is_modelled_and_tested() => Repository.None(
        from belief in BeliefTable.Rows
        let place = belief.Model.Split('.')
        let type = typeof(SimMysqld).Assembly.GetType($"{typeof(SimMysqld).Namespace}.{place[0]}")
        where type?.GetMember(place[1], BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic) is not { Length: > 0 }
            || (belief.Acts.Length == 0 && belief.Tests.Length == 0)
        select belief.Name);

    [Fact]
    public void Every_kind_of_step_tests_an_assumption() =>
        Assert.Empty(Enum.GetValues<Verb>().Except(BeliefTable.Rows.SelectMany(b => b.Acts)));
}
