using System.IO.Enumeration;
using System.Net;

namespace MySqlHa.Administration;

/// <summary>The host part of an account: a pattern, an IPv4 network with a mask or prefix length, or a name.</summary>
internal static class AccountHost
{
    /// <summary>Null: that depends on the address's name, which only the server resolves.</summary>
    public static bool? Matches(string host, IPAddress address, bool resolvesNames)
    {
        if (host.Split('/') is [var network, var mask])
        {
            return IsInNetwork(network, mask, address);
        }

        if (host.AsSpan().ContainsAny(@"*?\"))
        {
            return null;
        }

        var pattern = host.Replace('%', '*').Replace('_', '?');
        if (host.Length == 0 || FileSystemName.MatchesSimpleExpression(pattern, $"{address}"))
        {
            return true;
        }

        var isName = !host.Contains(':', StringComparison.Ordinal) && host.Any(char.IsLetter);
        if (!resolvesNames || !isName)
        {
            return false;
        }

        var isLoopback = address.Equals(IPAddress.Loopback) || address.Equals(IPAddress.IPv6Loopback);
        return host == "localhost" ? isLoopback : null;
    }

    private static bool? IsInNetwork(string network, string mask, IPAddress address)
    {
        var isPrefixLength = byte.TryParse(mask, out var length) && length <= 32;
        var bits = isPrefixLength ? (uint)(~0UL << (32 - length)) : NumberOf(mask);
        if (NumberOf(network) is not { } wanted || bits is null || (wanted & bits) != wanted)
        {
            return null;
        }

        return (NumberOf($"{address}") & bits) == wanted;
    }

    private static uint? NumberOf(string ip)
    {
        var parts = ip.Split('.');
        if (parts.Length != 4 || !parts.All(part => byte.TryParse(part, out _)))
        {
            return null;
        }

        return parts.Select(byte.Parse).Aggregate(0U, (number, part) => (number << 8) | part);
    }
}
