using System.Net;

namespace MySqlHa.Installation;

/// <summary>Chooses the address at which the other nodes reach each machine, if none was given.</summary>
internal static class AddressChoice
{
    /// <summary>
    /// Returns an address for each machine, in the same order; null: it has none. Given addresses, and those on which agents already
    /// listen, are kept.
    /// </summary>
    /// <param name="reachedAt">The address at which ssh reached each machine.</param>
    public static IReadOnlyList<string?> Of(
        IReadOnlyList<Survey> surveys, IReadOnlyList<string?> given, IReadOnlyList<string?> reachedAt)
    {
        var fixedOnes = surveys.Select((s, i) => given[i] ?? (s.Node?.Listen is { Length: > 0 } listen ? listen : null)).ToList();
        // Prefer a network that all machines share, and among these a private one. The network of a container bridge does not count,
        // because all machines have the same address there.
        var shared = surveys.SelectMany(s => s.Addresses.Select(a => a.Network)).Distinct()
            .Select(network => surveys.Select((s, i) => In(s, network, fixedOnes[i])).ToList())
            .Where(all => all.All(a => a is not null) && all.Distinct().Count() == all.Count)
            .OrderByDescending(all => IsPrivate(all[0]!))
            .ThenByDescending(all => all.Where((address, i) => address == reachedAt[i]).Count())
            .FirstOrDefault();
        return shared ?? [.. surveys.Select((s, i) => fixedOnes[i] ?? Single(s, reachedAt[i]))];
    }

    private static string? In(Survey survey, IPNetwork network, string? wanted) => survey.Addresses
        .Where(a => a.Network.Equals(network)).Select(a => a.Address.ToString()).FirstOrDefault(a => wanted is null || a == wanted);

    private static string? Single(Survey survey, string? reachedAt)
    {
        var own = survey.Addresses.Select(a => a.Address.ToString()).ToList();
        return own.Contains(reachedAt!) ? reachedAt : own.OrderByDescending(IsPrivate).FirstOrDefault();
    }

    private static bool IsPrivate(string address) => IPAddress.Parse(address).GetAddressBytes() is [var a, var b, ..]
        && (a == 10 || (a == 172 && b is >= 16 and < 32) || (a == 192 && b == 168) || (a == 100 && b is >= 64 and < 128));
}
