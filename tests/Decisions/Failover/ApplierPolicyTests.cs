using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;
using static MySqlHa.Tests.Simulator.ThreeNodes;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>Handling a follower whose applier repeatedly stops with the same error.</summary>
public sealed class ApplierPolicyTests
{
    [Theory]
    [InlineData(3)] // EE_WRITE
    [InlineData(1026)] // ER_ERROR_ON_WRITE
    [InlineData(1038)] // ER_OUT_OF_SORTMEMORY
    [InlineData(1114)] // ER_RECORD_FILE_FULL
    [InlineData(1878)] // ER_TEMP_FILE_WRITE_FAILURE
    [InlineData(3015)] // ER_ENGINE_OUT_OF_MEMORY
    [InlineData(3675)] // ER_DISK_FULL_NOWAIT
    public void A_follower_short_of_disk_space_or_memory_tries_again_and_keeps_its_data(int error)
    {
        Assert.IsType<MysqldAction.StartApplier>(Decide(error));
        Assert.False(ApplierPolicy.CannotApply(starts: 10, error));
    }

    [Fact]
    public void A_diverged_follower_stops_receiving_and_is_then_cloned()
    {
        var input = Input(1062);
        Assert.IsType<MysqldAction.MakePromise>(Decide(1062));
        Assert.IsType<MysqldAction.Reseed>(ApplierPolicy.RepairFirst(input, input.State.Current!));
    }

    [Fact]
    public void After_the_first_error_a_follower_stops_receiving_and_keeps_its_data_while_the_applier_is_retried()
    {
        var input = Input(1062);
        var open = input.State.Current!;
        input = input with { Mysqld = input.Mysqld with { CannotApply = false } };
        Assert.IsType<MysqldAction.MakePromise>(ApplierPolicy.HandleFailure(input, open));
        Assert.IsType<MysqldAction.StartApplier>(ApplierPolicy.RepairFirst(input, open));

        var applying = input.Mysqld with { Status = input.Mysqld.Status! with { ApplierRunning = true, ApplierErrorNumber = 0 } };
        Assert.IsType<MysqldAction.Hold>(
            ApplierPolicy.RepairFirst(input with { Mysqld = applying with { ApplierOnTrial = true } }, open));
        Assert.Null(ApplierPolicy.RepairFirst(input with { Mysqld = applying }, open));
    }

    private static MysqldAction? Decide(int error) =>
        Input(error) is var input ? ApplierPolicy.HandleFailure(input, input.State.Current!) : null;

    private static MysqldInput Input(int error)
    {
        var received = GtidSet.Of("11111111-1111-1111-1111-111111111111", 2);
        var status = Report(A, GtidSet.Empty).Status! with
        {
            Received = received,
            ReceiverRunning = true,
            SourceHost = "10.0.0.3",
            ApplierErrorNumber = error,
            ApplierError = "an error",
        };
        var input = DonorTests.Input(clonesFailed: 0);
        var cannotApply = ApplierPolicy.CannotApply(starts: 5, error);
        var mysqld = input.Mysqld with { Role = MysqldRole.Following, RoleEpoch = 1, CannotApply = cannotApply, Status = status };
        return input with { Mysqld = mysqld };
    }
}
