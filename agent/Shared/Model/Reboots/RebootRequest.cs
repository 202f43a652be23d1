namespace MySqlHa.Model;

/// <summary>Reboots one machine after another, the leader's last. Done when it has begun; the view shows the progress.</summary>
/// <param name="All">Also reboot machines that need no reboot.</param>
/// <param name="DryRun">Only returns the order. Changes nothing.</param>
/// <param name="InterruptWrites">The only voter may be rebooted too.</param>
/// <param name="TimeoutMilliseconds">How long each node may take to return; null: <see cref="UsualTimeout"/> without progress.</param>
public sealed record RebootRequest(
    long SeenEpoch, bool All = false, bool DryRun = false, bool InterruptWrites = false, long? TimeoutMilliseconds = null,
    long? WaitMilliseconds = null, bool Force = false)
    : OperatorRequest(SeenEpoch), IInterruptsClients
{
    public static readonly TimeSpan UsualTimeout = TimeSpan.FromMinutes(10);

    public static bool IsTimeout(long milliseconds) => milliseconds is >= 60_000 and <= 3_600_000;
}
