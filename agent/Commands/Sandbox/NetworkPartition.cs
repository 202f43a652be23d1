using System.Diagnostics;
using MySqlHa.ApiClient;
using MySqlHa.Linux;

namespace MySqlHa.Sandbox;

/// <summary>
/// Isolates nodes in the loopback network. Packets between a node's address and the others are dropped on arrival, in both directions, also
/// those of established connections, and neither side gets an error. Each sandbox has its own nftables table. Removing the table ends the
/// partition.
/// </summary>
internal sealed class NetworkPartition(SandboxPlace place)
{
    private static readonly string[] Places = ["/usr/sbin/nft", "/sbin/nft", "/usr/bin/nft", "/usr/local/sbin/nft"];

    private readonly string _table = $"mysqlha_{place.BaseIp.Replace('.', '_')}";

    /// <summary>
    /// Isolates one node from the other nodes. Earlier partitions remain. With <paramref name="fromClients"/> it is isolated from
    /// everything but itself.
    /// </summary>
    public async Task CutAsync(SandboxNode node, bool fromClients, CancellationToken cancellation)
    {
        Require();
        var others = string.Join(", ", place.Nodes.Where(n => n != node).Select(n => n.Ip));
        var rules = fromClients
            ? $"""
               add rule inet {_table} arriving ip daddr {node.Ip} ip saddr != {node.Ip} drop
               add rule inet {_table} arriving ip saddr {node.Ip} ip daddr != {node.Ip} drop
               """
            : $$"""
                add rule inet {{_table}} arriving ip saddr {{node.Ip}} ip daddr { {{others}} } drop
                add rule inet {{_table}} arriving ip daddr {{node.Ip}} ip saddr { {{others}} } drop
                """;
        // Packets are dropped on arrival, because the sender would get an error if they were dropped when they are sent.
        await NftAsync(
            $$"""
            add table inet {{_table}}
            add chain inet {{_table}} arriving { type filter hook input priority -10; }
            {{rules}}

            """,
            cancellation);
    }

    public async Task HealAsync(CancellationToken cancellation)
    {
        Require();
        await RemoveAsync(cancellation);
    }

    /// <summary>Called when a sandbox ends, so that no partition remains. Does nothing without root or without nft.</summary>
    public async Task HealIfAbleAsync(CancellationToken cancellation)
    {
        if (Refusal() is null)
        {
            await RemoveAsync(cancellation);
        }
    }

    // Adding a table that exists does nothing, so the deletion never fails because there is none.
    private Task RemoveAsync(CancellationToken cancellation) =>
        NftAsync($"add table inet {_table}\ndelete table inet {_table}\n", cancellation);

    private static void Require()
    {
        if (Refusal() is { } refusal)
        {
            throw new SandboxException(ExitCodes.Refused, refusal);
        }
    }

    private static string? Refusal() =>
        Libc.geteuid() != 0
            ? "a partition needs root (it is a rule of the kernel's packet filter): run this command with sudo"
            : Nft() is null
                ? "a partition needs the program nft, which this machine lacks: install nftables"
                : null;

    private static string? Nft() => Places.FirstOrDefault(File.Exists);

    private static async Task NftAsync(string commands, CancellationToken cancellation)
    {
        var start = new ProcessStartInfo(Nft()!) { RedirectStandardInput = true, RedirectStandardError = true };
        start.ArgumentList.Add("-f");
        start.ArgumentList.Add("-");
        using var nft = Process.Start(start)!;
        await nft.StandardInput.WriteAsync(commands.AsMemory(), cancellation);
        nft.StandardInput.Close();
        var errors = await nft.StandardError.ReadToEndAsync(cancellation);
        await nft.WaitForExitAsync(cancellation);
        if (nft.ExitCode != 0)
        {
            throw new SandboxException(ExitCodes.Refused, $"nft refuses: {errors.Split('\n')[0]}");
        }
    }
}
