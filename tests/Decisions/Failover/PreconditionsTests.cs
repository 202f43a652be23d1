using MySqlHa.Failover;
using MySqlHa.Model;
using Xunit;
using static MySqlHa.Tests.Simulator.ThreeNodes;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>No policy violates a precondition, so these tests make up the actions. The node is A, and C leads epoch 1.</summary>
public sealed class PreconditionsTests
{
    private static readonly Reason Why = new("test", "made up");
    private static readonly MysqldInput Follower = DonorTests.Input(clonesFailed: 0);
    private static readonly MysqldInput Stopped = In(MysqldState.Stopped) with { Local = Follower.Local with { Rewindable = 1 } };
    private static readonly MysqldInput Leader = With(Epoch(1, A)) with { LeaseHeld = true };
    private static readonly MysqldAction Rewind = new MysqldAction.Rewind(1, "mine", GtidSet.Empty, GtidSet.Empty, Why);

    [Fact]
    public void Existing_data_is_not_initialised()
    {
        var initialise = new MysqldAction.Initialise(Why);
        Allowed(initialise, In(MysqldState.Absent));
        Refused(initialise, Stopped, "this node has data");
    }

    [Fact]
    public void Files_change_only_while_mysqld_is_down_and_the_epoch_is_confirmed() => Assert.All(
        [Rewind, new MysqldAction.Discard(GtidSet.Empty, Why), new MysqldAction.InstallCopy(GtidSet.Empty, GtidSet.Empty, Why)],
        action =>
        {
            Allowed(action, Stopped);
            Refused(action, Stopped with { Mysqld = Follower.Mysqld }, "in use");
            Refused(action, Stopped with { Mysqld = Stopped.Mysqld with { Busy = true } }, "in use");
            Refused(action, Stopped with { Fresh = false }, "no majority");
        });

    [Fact]
    public void A_rewind_that_was_given_up_cuts_nothing() => Refused(Rewind, In(MysqldState.Stopped), "may not be cut off");

    [Fact]
    public void Only_a_follower_of_an_open_epoch_is_cloned_and_from_another_node()
    {
        var clone = new MysqldAction.Reseed(B, GtidSet.Empty, Why);
        Allowed(clone, Follower);
        Refused(clone, With(Epoch(1, C) with { Closed = true }), "no epoch is open");
        Refused(clone, Leader, "leads epoch 1");
        Refused(clone with { Donor = A }, Follower, "its own donor");
    }

    [Fact]
    public void A_promotion_needs_its_open_epoch_and_the_lease()
    {
        var promote = new MysqldAction.Promote(1, 1, new ReplicationAccess([B, C], []), Why);
        Allowed(promote, Leader);
        Refused(promote, Follower with { LeaseHeld = true }, "not open for this node");
        Refused(promote with { Epoch = 2 }, Leader, "not open for this node");
        Refused(promote, Leader with { Local = Leader.Local with { Released = 1 } }, "given up epoch 1");
        Refused(promote, Leader with { LeaseHeld = false }, "no lease");
    }

    private static MysqldInput In(MysqldState state) => Follower with { Mysqld = Follower.Mysqld with { State = state } };

    private static MysqldInput With(EpochRecord epoch) => Follower with { State = Founded with { Epochs = [epoch] } };

    private static void Allowed(MysqldAction action, MysqldInput input) => Assert.Same(action, Preconditions.Checked(action, input));

    private static void Refused(MysqldAction action, MysqldInput input, string because)
    {
        var hold = Assert.IsType<MysqldAction.Hold>(Preconditions.Checked(action, input));
        Assert.Contains(because, hold.Why.Text, StringComparison.Ordinal);
    }
}
