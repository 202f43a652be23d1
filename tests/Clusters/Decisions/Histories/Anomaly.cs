namespace MySqlHa.Tests.Clusters.Histories;

/// <summary>Something that no serial order of the transactions explains.</summary>
/// <param name="Kind">
/// lost-append, torn, aborted-read, intermediate-read, unknown-value, doubled-value, incompatible-orders, internal; or a cycle by its
/// name in the literature: G0 (writes), G1c (writes and reads), G-single (one anti-dependency), G2 (several). The suffix -realtime means
/// that the cycle depends on one transaction ending before another began. A stale-read missed a commit that was acknowledged before the
/// reader began.
/// </param>
internal sealed record Anomaly(string Kind, string What)
{
    public override string ToString() => $"{Kind}: {What}";
}
