using System.Collections.Immutable;

namespace MySqlHa.Notifications;

/// <summary>The collector that traces are sent to.</summary>
/// <param name="Url">
/// For HTTP the full URL, with <c>/v1/traces</c>; for gRPC the server's URL, to which the exporter appends the method.
/// </param>
/// <param name="Grpc">Whether gRPC is used; otherwise protobuf over HTTP.</param>
/// <param name="Headers">Sent with each request, such as an account's key; never logged.</param>
/// <param name="Version">The version of this agent.</param>
public sealed record TraceTarget(Uri Url, bool Grpc, ImmutableSortedDictionary<string, string> Headers, string Version);
