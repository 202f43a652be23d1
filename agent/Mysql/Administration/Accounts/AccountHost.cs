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
            var bits = byte.TryParse(mask, out var length) && length <= 32 ? (uint)(~0UL << (32 - length)) : NumberOf(mask);
            return NumberOf(network) is not { } wanted || bits is null || (wanted & bits) != wanted ? null
                : (NumberOf($"{address}") & bits) == wanted;
        }

        if (host.AsSpan().ContainsAny(@"*?\"))
        {
            return null;
        }

        return host.Length == 0 || FileSystemName.MatchesSimpleExpression(host.Replace('%', '*').Replace('_', '?'), $"{address}") ? true
            : !resolvesNames || host.Contains(':', StringComparison.Ordinal) || !host.Any(char.IsLetter) ? false
            : host == "localhost" ? address.Equals(IPAddress.Loopback) || address.Equals(IPAddress.IPv6Loopback)
            : null;
    }

    private static uint? NumberOf(string ip) => ip.Split('.') is { Length: 4 } parts && parts.All(p => byte.TryParse(p, out _))
        ? parts.Select(byte.Parse).Aggregate(0U, (number, part) => (number << 8) | part)
        : null;
}
