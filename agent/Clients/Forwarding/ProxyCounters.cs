namespace MySqlHa.Forwarding;

/// <summary>The proxy's counters since its start. Its own threads write them, and any thread may read them.</summary>
internal sealed class ProxyCounters
{
    private readonly long[] _counts = new long[Enum.GetValues<ProxyCount>().Length];

    public long this[ProxyCount count] => Interlocked.Read(ref _counts[(int)count]);

    public static ProxyCount AcceptedOn(ClientPort port) => ProxyCount.ReadWriteAccepted + (int)port;

    public static ProxyCount NowOn(ClientPort port) => ProxyCount.ReadWriteNow + (int)port;

    internal void Add(ProxyCount count, long more = 1) => _ = Interlocked.Add(ref _counts[(int)count], more);
}

internal enum ProxyCount
{
    /// <summary>Clients accepted on each port, in the order of <see cref="ClientPort"/>.</summary>
    ReadWriteAccepted,
    ReadOnlyAccepted,
    BinlogAccepted,

    /// <summary>Present clients of each port, connected to a server or waiting for one.</summary>
    ReadWriteNow,
    ReadOnlyNow,
    BinlogNow,

    /// <summary>Clients that had to wait for a server, and those that got none.</summary>
    Waited,
    WaitedInVain,

    /// <summary>Clients that were refused at once, because the limit of connected or waiting clients was reached.</summary>
    TurnedAway,

    /// <summary>Connections that were closed because their epoch was closed, or because their server no longer serves clients.</summary>
    ClosedByEpoch,
    ClosedByServing,

    /// <summary>Failed connections to servers.</summary>
    ConnectFailed,

    /// <summary>Bytes passed on, in both directions.</summary>
    Bytes,
}
