using System.Runtime.CompilerServices;
using MySqlHa.Core;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>The private state of a core that faults change. A member that was renamed fails the test of its mutant.</summary>
internal static class CoreInsides
{
    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_node")]
    public static extern ref NodeContext Context(NodeCore core);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_grantor")]
    public static extern ref LeaseGrantor Grantor(LeaseCoordinator leases);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_holder")]
    public static extern ref LeaseHolder Holder(LeaseCoordinator leases);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_rounds")]
    public static extern ref Dictionary<long, (NodeId From, LeaseRequest Ask, bool OlderOver)> Rounds(LeaseGrantor grantor);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_sent")]
    public static extern ref Dictionary<long, Instant> RequestTimes(LeaseHolder holder);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_Routes")]
    public static extern void SetRoutes(ClientRouting routing, ClientRoutes routes);
}
