using MySqlHa.Model;
using Sample = ((string, string)[] Labels, double? Value);

namespace MySqlHa.Api;

/// <summary>Writes the counters of this node's forwarding proxy, and of the session proxies that it serves.</summary>
internal static class ProxyMetrics
{
    public static void Write(MetricsText text, ProxyView proxy)
    {
        Sample[] ByPort(long readWrite, long readOnly, long? binlog) =>
        [
            ([("port", "read-write")], readWrite),
            ([("port", "read-only")], readOnly),
            ([("port", "binlog")], binlog),
        ];
        void Count(string name, string help, long value) =>
            text.Counters($"mysqlha_proxy_{name}_total", help, [([], value)]);

        text.Gauges("mysqlha_proxy_clients", "Clients connected to this node's proxy now, by port.",
            ByPort(proxy.ReadWrite.Clients, proxy.ReadOnly.Clients, proxy.Binlog?.Clients));
        text.Gauge(
            "mysqlha_proxy_max_clients",
            "Largest number of clients that the proxy accepts, all ports together.",
            proxy.MaxConnections);
        text.Counters("mysqlha_proxy_accepted_total", "Clients accepted, by port.",
            ByPort(proxy.ReadWrite.Accepted, proxy.ReadOnly.Accepted, proxy.Binlog?.Accepted));
        Count("waited", "Clients that had to wait for a server.", proxy.Waited);
        Count("waited_in_vain", "Clients refused after waiting for a server.", proxy.WaitedInVain);
        Count(
            "turned_away",
            "Clients refused at once because too many were connected or waiting.",
            proxy.TurnedAway);
        Count(
            "closed_by_epoch",
            "Connections closed because the leader's epoch had ended.",
            proxy.ClosedByEpoch);
        Count(
            "closed_by_serving",
            "Read connections closed because their server stopped serving reads.",
            proxy.ClosedByServing);
        Count("connect_failed", "Failed connection attempts to servers.", proxy.ConnectFailed);
        Count("bytes", "Bytes forwarded, both directions together.", proxy.Bytes);
        text.Flag(
            "mysqlha_sessions_up",
            "1 if this node's session proxy runs.",
            proxy.Sessions is not null);
        Sessions(text, [.. proxy.Sidecars.Prepend(proxy.Sessions).OfType<SessionProxyView>()]);
    }

    private static void Sessions(MetricsText text, SessionProxyView[] proxies)
    {
        IEnumerable<Sample> Each(Func<SessionProxyView, long> value) =>
            proxies.Select(p => (new[] { ("proxy", p.Name) }, (double?)value(p)));
        IEnumerable<Sample> By(
            string label, Func<SessionProxyView, IReadOnlyDictionary<string, long>> counts) =>
            from proxy in proxies
            from count in counts(proxy)
            select (new[] { ("proxy", proxy.Name), (label, count.Key) }, (double?)count.Value);

        text.Gauges(
            "mysqlha_sessions_clients",
            "Clients connected to a session proxy now.",
            Each(p => p.Clients));
        text.Gauges(
            "mysqlha_sessions_pinned",
            "Sessions that a change of leader would close now.",
            Each(p => p.Pinned));
        text.Counters(
            "mysqlha_sessions_moved_total",
            "Sessions that continued on another server.",
            Each(p => p.Moved));
        text.Counters(
            "mysqlha_sessions_closed_total",
            "Sessions that the proxy closed, by reason.",
            By("reason", p => p.Closed));
        text.Counters(
            "mysqlha_sessions_interrupted_total",
            "Commands whose server was lost, by outcome.",
            By("outcome", p => p.Interrupted));
    }
}
