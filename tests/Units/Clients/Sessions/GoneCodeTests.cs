using System.Text;
using MySqlHa.Model;
using MySqlHa.Sessions;
using Xunit;

namespace MySqlHa.Tests.Units.Sessions;

/// <summary>Stored code that a session may have run, and that the newest index lacks.</summary>
public sealed class GoneCodeTests
{
    private static readonly CodeIndex Empty = new("empty", []);
    private static readonly CodeIndex WithLock = new("lock", [new("shop", "f", IsTrigger: false, SqlTraits.TakesLock, [])]);
    private readonly HiddenEffects _session = new();
    private GoneCode _gone = new();

    public GoneCodeTests() => _ = _session.Review(Empty, _gone);

    [Theory]
    [InlineData(9, SqlTraits.HidesState, SqlTraits.None)]
    [InlineData(11, SqlTraits.HidesState, SqlTraits.HidesState)]
    [InlineData(11, null, SqlTraits.None)]
    public void Code_that_came_and_went_counts_for_each_statement_since_the_last_index(long ranAt, SqlTraits? passed, SqlTraits expected)
    {
        Run("SELECT 1", ranAt);
        _gone = _gone.Append(Empty, new Instant(10), Empty, passed);
        _gone = _gone.Append(Empty, new Instant(20), Empty, passed: null);

        Assert.Equal((expected, SqlTraits.None), (Review(Empty), Review(Empty)));
    }

    [Theory]
    [InlineData(1, 1, 0, true)]
    [InlineData(1, 1, 59, true)]
    [InlineData(1, 1, 61, false)]
    [InlineData(1, 0, 1, false)]
    [InlineData(0, 1, 1, false)]
    public void Code_may_have_passed_on_a_source_that_drops_soon_after_it_creates(int created, int removed, int seconds, bool passed)
    {
        var source = new SourceCodeTracker();
        var begin = new Instant(10);

        Assert.Null(source.Passed(new CodeStatements(5, 7), begin));
        Assert.Null(source.Passed(new CodeStatements(5 + created, 7), begin));
        var traits = source.Passed(new CodeStatements(5 + created, 7 + removed), begin + TimeSpan.FromSeconds(seconds));

        Assert.Equal(passed ? SqlTraits.OfUnknownCode : null, traits);
    }

    [Fact]
    public void Such_code_may_have_called_the_code_of_that_index()
    {
        Run("CALL p()", at: 11);
        _gone = _gone.Append(WithLock, new Instant(10), Empty, SqlTraits.None);

        Assert.Equal(SqlTraits.TakesLock, Review(Empty));
    }

    [Theory]
    [InlineData("SELECT f()", SqlTraits.TakesLock)]
    [InlineData("SELECT g()", SqlTraits.None)]
    public void An_idle_session_learns_of_code_that_was_only_in_an_earlier_index(string sql, SqlTraits expected)
    {
        Run(sql, at: 11);
        _gone = _gone.Append(Empty, new Instant(10), WithLock, passed: null);
        _gone = _gone.Append(WithLock, new Instant(20), Empty, passed: null);

        Assert.Equal(expected, Review(Empty));
    }

    [Fact]
    public void A_command_that_ends_after_a_review_is_reviewed_too()
    {
        _session.BeginCommand();
        _gone = _gone.Append(Empty, new Instant(10), Empty, SqlTraits.HidesState);
        Assert.Equal(SqlTraits.None, Review(Empty));
        Run("INSERT t VALUES (1)", at: 30);

        Assert.Equal(SqlTraits.HidesState, Review(Empty));
    }

    private void Run(string sql, long at) =>
        _session.Ran(SqlFacts.Of(Encoding.UTF8.GetBytes(sql), schema: "shop").Effects, new Instant(at));

    private SqlTraits Review(CodeIndex index) =>
        _session.Review(index, _gone).Aggregate(SqlTraits.None, (all, one) => all | one.Traits);
}
