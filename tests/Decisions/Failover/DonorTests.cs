using System.Collections.Immutable;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;
using static MySqlHa.Tests.Simulator.ThreeNodes;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>Choosing the clone donor for an empty node A, while B follows and C leads.</summary>
public sealed class DonorTests
{
    private static readonly GtidSet Data = GtidSet.Of("11111111-1111-1111-1111-111111111111", 1);

    [Fact]
    public void A_follower_is_preferred_to_the_leader_as_donor() => Assert.Equal(B, DonorOf(Input(clonesFailed: 0)));

    [Fact]
    public void The_leader_donates_while_the_follower_is_cloned_for_a_base_copy()
    {
        var input = Input(clonesFailed: 0);
        var copying = input.Reports[B] with { SeenOfBackups = new BackupsStatus { ClonesItself = true } };
        Assert.Equal(C, DonorOf(input with { Reports = input.Reports.SetItem(B, copying) }));
    }

    [Fact]
    public void After_a_clone_that_failed_the_next_donor_is_tried_and_then_the_first_again()
    {
        Assert.Equal(C, DonorOf(Input(clonesFailed: 1)));
        Assert.Equal(B, DonorOf(Input(clonesFailed: 2)));
    }

    [Fact]
    public void A_leader_with_waiting_commits_is_skipped_after_a_failed_clone()
    {
        var input = Input(clonesFailed: 1);
        var waiting = input.Reports.SetItem(C, input.Reports[C] with { Status = input.Reports[C].Status! with { WaitingSessions = 1 } });
        Assert.Equal(B, DonorOf(input with { Reports = waiting }));
        Assert.Equal("donor-commits", MysqldPolicy.Decide(input with { Reports = waiting.Remove(B) }).Why.Code);
    }

    [Theory]
    [InlineData("8.4.3", false)]
    [InlineData("9.7.4", true)]
    public void The_leader_is_the_only_donor_if_MySQL_would_refuse_a_clone_of_the_follower(string followersVersion, bool needed)
    {
        static MemberReport Runs(MemberReport report, string version) => report with { Status = report.Status! with { Version = version } };
        var input = Input(clonesFailed: 0);
        var reports = input.Reports.SetItem(B, Runs(input.Reports[B], followersVersion))
            .Add(A, Runs(Report(A, GtidSet.Empty), "8.4.3") with { NeedsClone = true });
        Assert.Equal(needed, CloneDonors.LeaderIsNeeded(input with { Self = C, Reports = reports }, input.State.Current!));
    }

    [Fact]
    public void A_lone_donor_is_tried_again()
    {
        var input = Input(clonesFailed: 1);
        Assert.Equal(C, DonorOf(input with { Reports = input.Reports.Remove(B) }));
    }

    [Fact]
    public void A_donor_that_serves_another_clone_is_waited_for()
    {
        var input = Input(clonesFailed: 0);
        var waits = MysqldPolicy.Decide(input with
        {
            Reports = input.Reports.SetItem(B, Report(B, GtidSet.Empty) with { Mysqld = MysqldState.Cloning, Status = null }),
        });
        Assert.Equal("no-donor", Assert.IsType<MysqldAction.Hold>(waits).Why.Code);
    }

    [Fact]
    public void A_founding_member_that_lost_its_data_is_cloned_and_one_that_begins_empty_follows()
    {
        Assert.Equal(B, DonorOf(Lost(attachedAckers: 1)));
        _ = Assert.IsType<MysqldAction.Follow>(MysqldPolicy.Decide(Input(clonesFailed: 0) with { Local = LocalRecord.Initial }));
    }

    [Fact]
    public void A_member_that_lost_its_data_follows_if_commits_wait_for_it() =>
        Assert.IsType<MysqldAction.Follow>(MysqldPolicy.Decide(Lost(attachedAckers: 0)));

    [Fact]
    public void A_follower_tagged_clonefrom_is_preferred()
    {
        var d = NodeId.Parse(new string('d', 32));
        var input = Input(clonesFailed: 0);
        input = input with { Reports = input.Reports.Add(d, Report(d, Data) with { RoleEpoch = 1 }) };
        var members = input.State.Members.Add(d, new MemberInfo(d, "nd", new NodeAddress("10.0.0.4")));

        Assert.Equal(B, DonorOf(input with { State = input.State with { Members = members } }));
        var tagged = members.SetItem(d, members[d] with { Tags = new NodeTags(CloneFrom: true) });
        Assert.Equal(d, DonorOf(input with { State = input.State with { Members = tagged } }));
    }

    private static MysqldInput Lost(int attachedAckers)
    {
        var input = Input(clonesFailed: 0);
        var leader = input.Reports[C];
        return input with
        {
            Local = new LocalRecord { Attachment = new Attachment(1, "boot", AckHistory.Discarded) },
            Reports = input.Reports.SetItem(C, leader with { Status = leader.Status! with { AttachedAckers = attachedAckers } }),
        };
    }

    private static NodeId DonorOf(MysqldInput input) => Assert.IsType<MysqldAction.Reseed>(MysqldPolicy.Decide(input)).Donor;

    internal static MysqldInput Input(int clonesFailed) => new()
    {
        Self = A,
        State = Founded with { Epochs = [Epoch(1, C) with { Established = true }] },
        Local = new LocalRecord { Joined = true },
        Mysqld = new MysqldView
        {
            State = MysqldState.Running,
            Role = MysqldRole.Promised,
            Status = new MysqldStatus { ServerUuid = "mine" },
            ClonesFailed = clonesFailed,
        },
        BootId = "boot",
        LeaseHeld = false,
        Fresh = true,
        Reports = new[] { Report(B, Data) with { RoleEpoch = 1 }, Report(C, Data) with { RoleEpoch = 1, Leading = true } }
            .ToImmutableSortedDictionary(r => r.Node, r => r),
    };
}
