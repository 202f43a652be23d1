using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Units.Model;

public sealed class SessionTermsTests
{
    private static readonly RouteTarget Source = new(default, "old", "10.0.0.9", 3306);
    private readonly SessionTerms _terms = new();

    [Fact]
    public void Terms_rise_through_a_link_and_late_notices_stay_behind()
    {
        SessionRoute[] course = [Route(3, 1, 1), Route(3, 2, 2, Source), Route(5, 9, 9), Route(5, 10, 10), Route(6, 11, 10)];
        var terms = course.Select(Hear).ToList();

        Assert.Equal(terms.Distinct().Order(), terms);
        Assert.Equal(terms, course.Select(Hear));
        Assert.Equal([false, false, false, true, true], terms.Select(term => SessionTerms.StayInCluster(term, terms[^1])));
        Assert.Equal(6, SessionTerms.EpochOf(terms[^1]));
    }

    [Fact]
    public void Neither_a_new_epoch_nor_an_older_agent_ends_the_term_of_the_source()
    {
        var term = Hear(Route(3, 2, 2, Source));

        Assert.Equal(term, Hear(Route(4, 7, 2, Source)));
        Assert.True(Hear(SessionRoute.None with { Epoch = 9 }) < term);
        Assert.False(SessionTerms.StayInCluster(term, term));
    }

    /// <summary>A snapshot of an older agent lacks the revision of the last change, so its node reports a later one.</summary>
    [Fact]
    public void After_a_switch_agents_of_all_versions_name_the_same_term()
    {
        var term = Hear(Route(5, 12, 12));

        Assert.Equal(term, Hear(Route(5, 12, 10)));
        Assert.Equal(term, Hear(SessionRoute.None with { Epoch = 5 }));
    }

    private static SessionRoute Route(long epoch, long revision, long sideSince, RouteTarget? source = null) =>
        SessionRoute.None with { Epoch = epoch, Link = new LinkRoute(revision, sideSince, source, ChangesDirection: false) };

    private long Hear(SessionRoute route)
    {
        _terms.Heard(route);
        return _terms.Of(route);
    }
}
