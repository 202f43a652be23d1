using System.Diagnostics;

namespace MySqlHa.Tests.Fixtures.ApplicationLeases;

/// <summary>
/// The interval in which a candidate believes that it leads: from the winning answer to its own deadline, on one monotonic clock.
/// </summary>
/// <param name="From">A timestamp of <see cref="Stopwatch"/>; so is <paramref name="Until"/>.</param>
internal sealed record Belief(string Service, string Candidate, long Term, long From, long Until)
{
    /// <summary>False if the answer arrived after the deadline, so that the interval is empty.</summary>
    public bool Lasted => Until > From;
}
