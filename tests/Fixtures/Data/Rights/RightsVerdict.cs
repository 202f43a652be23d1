using System.Text.RegularExpressions;

namespace MySqlHa.Tests.Fixtures.GeneratedRights;

/// <summary>Compares what the product allows with what a plain server does. It may allow less only if it has named that.</summary>
internal sealed class RightsVerdict
{
    private const int ShownOfEachSeed = 2;

    private readonly List<string> _faults = [];

    /// <summary>What the product has said about rights, one sentence each.</summary>
    public List<string> Named { get; } = [];

    /// <summary>Returns the number of faults.</summary>
    /// <param name="hidesAddress">The server sees a node's address, so an account for other addresses may be out of reach.</param>
    public int Compare(string where, IEnumerable<Allowed> judge, HashSet<Allowed> product, bool hidesAddress = false)
    {
        var expected = judge.ToHashSet();
        var more = product.Except(expected).Where(one => IsFirst(one, expected));
        var lost = expected.Except(product).Where(one => IsFirst(one, product) && !IsNamed(one, hidesAddress));
        Add($"{where} allows", more);
        Add($"{where} has lost, without a word,", lost);
        return more.Count() + lost.Count();
    }

    public void AssertNoFault() => Xunit.Assert.True(_faults.Count == 0, string.Join('\n', _faults));

    /// <summary>A login that differs is one fault, whatever follows from it.</summary>
    private static bool IsFirst(Allowed one, HashSet<Allowed> other) =>
        one.Probe == Probe.Login || other.Contains(one with { Roles = "DEFAULT", Probe = Probe.Login });

    private bool IsNamed(Allowed lost, bool hidesAddress)
    {
        if (lost.Probe == Probe.Login)
        {
            return hidesAddress && Named.Exists(note => Regex.IsMatch(note, $"limited to hosts.*'{lost.Login.User}'@"));
        }

        // Rights come from the account, from others of its name, from roles, and from a definer.
        var notes = Named.Where(note => note.Contains($"cluster '{lost.Seed.Prefix}", StringComparison.Ordinal));
        return lost.Seed.MayLose
            && lost.Probe.Needs.Any(need => notes.Any(note => Regex.IsMatch(note, $@"[ /]{need.Privilege}[A-Z /]* on {need.Schema}[,;]")));
    }

    private void Add(string what, IEnumerable<Allowed> found)
    {
        foreach (var ofSeed in found.GroupBy(one => one.Seed))
        {
            var shown = string.Join("; ", ofSeed.DistinctBy(one => (one.Login, one.Probe)).Take(ShownOfEachSeed));
            _faults.Add($"{what} {shown} ({ofSeed.Count()} in all)\n  after {string.Join("; ", ofSeed.Key.Statements)}");
        }
    }
}
