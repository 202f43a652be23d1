using System.Net;
using System.Net.Sockets;
using MySqlHa.ApiClient;
using MySqlHa.Configuration;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>Finds the nodes that a command asks, in order.</summary>
internal static class NodeAddresses
{
    public const string Variable = "MYSQLHA_ADDRESS";
    private const int HttpPort = 9631;
    internal static readonly string[] Files = ["agent.yaml", "/etc/mysqlha/agent.yaml"];

    /// <summary>The first configuration file that exists; null: there is none.</summary>
    public static string? File => Files.FirstOrDefault(System.IO.File.Exists);

    /// <summary>
    /// Returns the given addresses; otherwise those in the environment variable (separated by commas); otherwise those in the first
    /// configuration file that exists, and this machine.
    /// </summary>
    public static IReadOnlyList<PeerAddress> Of(IReadOnlyList<string> given)
    {
        if (given.Count > 0)
        {
            return [.. given.Select(g => Parse(g, "--address"))];
        }

        var listed = (Environment.GetEnvironmentVariable(Variable) ?? "").Split(
            ',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (listed.Length > 0)
        {
            return [.. listed.Select(v => Parse(v, Variable))];
        }

        var configured = File is { } file ? KnownNodes.In(file) : [];
        return [.. configured.Append(new PeerAddress("127.0.0.1", HttpPort)).Distinct()];
    }

    /// <summary>
    /// Like <see cref="Of"/>, but from the configuration file it takes only this machine's node: for commands about one node, for which no
    /// other node may answer.
    /// </summary>
    public static IReadOnlyList<PeerAddress> Here(IReadOnlyList<string> given, string? file)
    {
        var hasVariable = !string.IsNullOrEmpty(Environment.GetEnvironmentVariable(Variable));
        var usesFile = given.Count == 0 && !hasVariable;
        return usesFile && file is not null && KnownNodes.In(file) is [var own, ..] ? [own] : Of(given);
    }

    /// <summary>
    /// Replaces members that are given by number or name by their addresses, unless a host has that name. The nodes that are asked without
    /// <c>--address</c> know the addresses.
    /// </summary>
    public static async Task<IReadOnlyList<string>> OfMembersAsync(
        IReadOnlyList<string> given,
        Func<IReadOnlyList<PeerAddress>, ClusterClient> client,
        CancellationToken cancellation)
    {
        var all = new List<string>();
        foreach (var text in given)
        {
            var isHost = await IsHostAsync(text, cancellation);
            var ofMember = isHost ? null : await AddressOfAsync(text, client, cancellation);
            all.Add(ofMember ?? text);
        }

        return all;
    }

    private static async Task<bool> IsHostAsync(string text, CancellationToken cancellation)
    {
        var place = NodeUrl.PlaceIn(text);
        var isLocal = place.Equals("localhost", StringComparison.OrdinalIgnoreCase);
        if (place.Length == 0 || place.AsSpan().ContainsAny(":.") || isLocal)
        {
            return true;
        }

        if (place.All(char.IsAsciiDigit))
        {
            return false;
        }

        try
        {
            return (await Dns.GetHostAddressesAsync(place, cancellation)).Length > 0;
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            return false;
        }
    }

    private static async Task<string?> AddressOfAsync(
        string text,
        Func<IReadOnlyList<PeerAddress>, ClusterClient> client,
        CancellationToken cancellation)
    {
        try
        {
            using var others = client(Of([]));
            var member = MemberLookup.Find(await others.ViewAsync(cancellation), text);
            return new PeerAddress(member.Address.Host, member.Address.HttpPort).ToString();
        }
        catch (ClientException)
        {
            return null; // the caller reports what is wrong with the text
        }
    }

    public static PeerAddress Parse(string text, string where) =>
        PeerAddress.TryParse(NodeUrl.PlaceIn(text), HttpPort, out var address)
            ? address!
            : throw new ClientException(
                ExitCodes.Usage,
                $"{where}: '{text}' is not an address; allowed: host, host:port or a link,"
                    + " like 10.0.0.11, db1:9631 or http://10.0.0.11:9631/");
}
