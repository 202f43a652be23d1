using System.CommandLine;
using MySqlHa.ApiClient;
using MySqlHa.Configuration;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary>Points a command that was typed after <c>./sandbox</c> at the sandbox's cluster.</summary>
internal static class SandboxTarget
{
    /// <summary>The sandbox at <c>--base-ip</c>; null: the command was not typed after <c>./sandbox</c>.</summary>
    public static SandboxPlace? Of(ParseResult parse)
    {
        if (!CommandTree.IsInSandbox(parse.CommandResult.Command))
        {
            return null;
        }

        var baseIp = parse.GetRequiredValue(SandboxCommand.BaseIp);
        return SandboxPlace.At(baseIp, SandboxPlace.DefaultHome()).Required();
    }

    /// <summary>The nodes that <c>--address</c> names, otherwise all.</summary>
    public static IReadOnlyList<PeerAddress> Addresses(ParseResult parse, SandboxPlace sandbox) =>
        [.. Nodes(parse, sandbox).Select(SandboxCensus.AddressOf)];

    /// <summary>The sandbox's own key. A token or a configuration that this machine has for another cluster is not used.</summary>
    public static ClientAccess Access(ParseResult parse, SandboxPlace sandbox) => Credentials.Find(
        parse.GetValue(ClientOptions.TokenFile),
        parse.GetValue(ClientOptions.Authority),
        parse.GetValue(ClientOptions.RingKey) ?? sandbox.RingKeyFile,
        parse.GetValue(ClientOptions.Plain),
        addresses: [],
        useVariable: false);

    /// <summary>Returns a client that asks dead, frozen and cut-off nodes last.</summary>
    public static async Task<ClusterClient> ConnectAsync(
        ParseResult parse, SandboxPlace sandbox, CancellationToken cancellation)
    {
        using var census = new SandboxCensus();
        var answers = await census.AskAsync(Nodes(parse, sandbox), cancellation);
        var nodes = SandboxCensus.ByReliability(answers).Select(answer => answer.Node);
        var addresses = nodes.Select(SandboxCensus.AddressOf).ToList();
        return new ClusterClient(addresses, Access(parse, sandbox), SandboxCensus.ConnectSeconds)
        {
            ReadTimeout = SandboxCensus.FirstAnswerTimeout,
        };
    }

    private static IEnumerable<SandboxNode> Nodes(ParseResult parse, SandboxPlace sandbox) =>
        parse.GetValue(ClientOptions.Address) is { Length: > 0 } named
            ? named.Select(sandbox.Node)
            : sandbox.Nodes;
}
