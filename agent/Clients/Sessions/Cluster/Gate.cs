using MySqlHa.Model;

namespace MySqlHa.Sessions;

/// <summary>Where commands go, and whether new transactions may begin.</summary>
/// <param name="Term">See <see cref="SessionTerms"/>.</param>
/// <param name="Leader">The newest leader that any agent has named, or a link's source; null: none so far.</param>
/// <param name="Closing">Cancelled when that term is over.</param>
internal sealed record Gate(
    string Cluster, long Term, RouteTarget? Leader, Drain? Drain, CancellationToken Closing)
{
    /// <summary>Changes when the next server may lack the commits of the last one. No session moves then.</summary>
    public long Lineage { get; init; }

    /// <summary>See <see cref="SessionRoute.ReadOnly"/>.</summary>
    public bool ReadOnly { get; init; }

    public bool LeadsToSource => Leader?.IsSource() == true;

    public bool IsOpen =>
        Leader is not null && !Closing.IsCancellationRequested && Drain?.Step != DrainStep.Hold;

    /// <summary>A source gets another address in a failover of its own.</summary>
    public bool LeadsTo(RouteTarget server) =>
        server.IsSource() ? server == Leader : server.Node == Leader?.Node;
}

/// <summary>A step of R20 that the leader's agent has asked for.</summary>
internal sealed record Drain(
    AgentConnection Agent, long Round, DrainStep Step, DrainWait Wait, RouteTarget? Next);
