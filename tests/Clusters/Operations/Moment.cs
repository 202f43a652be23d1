using MySqlHa.Sandbox;

namespace MySqlHa.Tests.Clusters.Operations;

/// <summary>What the judge showed at a time when nobody wrote.</summary>
/// <param name="Situation">Which region was the primary, and what the other one did.</param>
internal sealed record Moment(DateTimeOffset Time, string Situation)
{
    public required List<string> Contents { get; init; }

    /// <summary>The tables whose rows can be copied whatever the settings are now.</summary>
    public required List<string> PlainTables { get; init; }

    /// <summary>The answers to the probes of each topic.</summary>
    public required Dictionary<string, List<string>> Behaviour { get; init; }

    public required EventView Events { get; init; }

    public required List<ClientAccount> Accounts { get; init; }

    /// <summary>What happened when the <see cref="Accounts"/> logged in.</summary>
    public required List<string> Logins { get; init; }
}
