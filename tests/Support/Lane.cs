namespace MySqlHa.Tests.Support;

/// <summary>
/// The trait that says what may run beside a test. A test without it runs beside others, in namespaces that have only a loopback
/// interface.
/// </summary>
internal static class Lane
{
    public const string Name = "Lane";

    /// <summary>The test downloads or builds something, so it gets the host's network. Only one such test runs at a time.</summary>
    public const string Host = "host";

    /// <summary>The test needs all cores for its load, or has a short lease.</summary>
    public const string Alone = "alone";

    /// <summary>The test overloads the machine, so it runs only beside other such tests.</summary>
    public const string Busy = "busy";

    /// <summary>The test only computes, so it gets the time that the others leave.</summary>
    public const string Idle = "idle";

    /// <summary>Another trait, of a test of machines: unlike the others, it does not get the host's network.</summary>
    public const string Offline = "Offline";

    /// <summary>Another trait: the disk is the subject of the test, so its files are not kept in memory.</summary>
    public const string OnDisk = "OnDisk";

    /// <summary>Another trait, of a collection: its classes run in one process, because they share a cluster.</summary>
    public const string SharedCluster = "SharedCluster";
}
