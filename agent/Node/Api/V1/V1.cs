using System.Collections.Immutable;

namespace MySqlHa.Api;

/// <summary>All operations under <c>/v1</c>. Published paths and names never change.</summary>
internal static class V1
{
    public static readonly ImmutableArray<V1Operation> All = [.. V1Reads.All, .. V1Asks.All];
}
