using MySqlHa.Model;

namespace MySqlHa.Sessions;

/// <summary>Where commands go, and whether new transactions may begin.</summary>
/// <param name="Leader">The newest leader that any agent has named, and its epoch; null: none so far.</param>
/// <param name="Closing">Cancelled when that epoch is over.</param>
internal sealed record Gate(string Cluster, long Epoch, RouteTarget? Leader, Drain? Drain, CancellationToken Closing)
{
    public bool IsOpen => Leader is not null && !Closing.IsCancellationRequested && Drain?.Step != DrainStep.Hold;
}

/// <summary>A step of R20 that the leader's agent has asked for.</summary>
internal sealed record Drain(AgentLink Agent, long Round, DrainStep Step, DrainWait Wait, RouteTarget? Next);
