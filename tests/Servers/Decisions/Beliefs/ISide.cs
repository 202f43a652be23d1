namespace MySqlHa.Tests.Servers.Beliefs;

/// <summary>Three servers, real ones or the simulator's.</summary>
internal interface ISide
{
    Task DoAsync(Act act);

    /// <summary>Describes the servers' observable state, in the same format for real and simulated servers.</summary>
    Task<string> DescribeAsync();
}
