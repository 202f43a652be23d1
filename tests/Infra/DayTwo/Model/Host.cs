using System.Collections.Immutable;

namespace MySqlHa.Tests.Infra.DayTwo.Model;

/// <summary>The state of one machine.</summary>
/// <param name="Node">The node's name, such as node1.</param>
/// <param name="PublicIp">Empty while the machine is stopped.</param>
/// <param name="Mounted">The volume that its fstab names; null: none yet.</param>
/// <param name="Release">The release that the agent was last started with; null before its first start.</param>
/// <param name="Staged">The agent's configuration by release.</param>
/// <param name="LoginKey">The authorised ssh key, installed at the first boot.</param>
internal sealed record Host(
    string Node, string LoginKey, bool Runs, string PublicIp, string? Mounted, string? Release, string? RingKey,
    ImmutableDictionary<string, string> Staged)
{
    /// <summary>The scratch volume that is mounted while the machine runs, if any.</summary>
    public string? Scratch { get; init; }

    /// <summary>The ssh host key that the machine has made, if any.</summary>
    public string? OwnKey { get; init; }

    public string Configuration => Release is null ? "" : Staged[Release];

    /// <summary>The value of a top-level key in the agent's configuration.</summary>
    public static string Value(string configuration, string key) =>
        configuration.Split('\n').FirstOrDefault(line => line.StartsWith($"{key}: ", StringComparison.Ordinal))?[(key.Length + 2)..] ?? "";
}
