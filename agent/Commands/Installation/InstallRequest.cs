namespace MySqlHa.Installation;

/// <summary>What to install, and where.</summary>
/// <param name="Group">The service group; null: that of the existing nodes, otherwise the default.</param>
/// <param name="Packages">The agent's packages, one for each architecture.</param>
/// <param name="Timeout">How long a node may take without progress.</param>
/// <param name="MayAsk">Whether ssh may ask the user at the terminal.</param>
public sealed record InstallRequest(
    IReadOnlyList<InstallHost> Hosts, string? Group, IReadOnlyList<DebianFile> Packages, TimeSpan Timeout, bool DryRun, bool MayAsk);
