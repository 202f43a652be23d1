using MySqlHa.Failover;

namespace MySqlHa.Tests.Simulator;

/// <summary>The preconditions of CLONE, and the commits that it waits for.</summary>
internal sealed partial class SimMysqld
{
    /// <summary>The settings that are compared before a clone starts.</summary>
    public CloneFacts Clone { get; set; } = new("utf8mb4", "utf8mb4_0900_ai_ci", "16384", "ibdata1:12M:autoextend", "0", 64 << 20);

    /// <summary>MySQL refuses the clone before it deletes anything.</summary>
    public void KeepData() => HalfMade = false;

    /// <summary>Returns a function that checks whether any of the currently waiting commits is still waiting.</summary>
    public Func<bool> CommitsUnderWay()
    {
        var now = _waiting.ToList();
        return () => now.Exists(_waiting.Contains);
    }
}
