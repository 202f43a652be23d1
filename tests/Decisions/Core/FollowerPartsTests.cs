using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using Xunit;
using static MySqlHa.Tests.Decisions.Core.LoneNode;

namespace MySqlHa.Tests.Decisions.Core;

/// <summary>The parts that work on a follower beside its main step.</summary>
public sealed class FollowerPartsTests
{
    private readonly LoneNode _node = new();

    [Fact]
    public void A_reader_that_blocks_the_applier_is_named_first_and_ended_after_its_time()
    {
        var unblocker = new ApplierUnblocker(_node.State, new MysqldSteps(_node.State));
        _node.Shows(_node.Status with { Received = GtidSet.Parse($"{Uuid}:1-11") });
        _node.BeginsNothing(unblocker);
        _node.Waits(_node.Lease);

        var look = _node.Begins<FreeApplier>(unblocker);
        _node.Answers(look, new ApplierBlockers([Session]));
        Assert.False(look.Ends);
        Assert.Equal([EventCodes.ApplierBlocked.Name], _node.Events());

        _node.Waits(_node.State.Options.ReaderPatience);
        _node.Answers(_node.Begins<FreeApplier>(unblocker), new ApplierBlockers([Session]));
        Assert.Equal([EventCodes.SessionEnded.Name], _node.Events());
    }

    [Fact]
    public void A_measurement_of_reach_does_not_count_if_the_receiver_is_back()
    {
        var reach = new ReplicationReachability(_node.State);
        _node.Shows(_node.Status with { ReceiverRunning = false });
        reach.AfterRounds();
        _node.Waits(_node.Lease);
        reach.AfterRounds();
        _node.Answers(_node.Begun<MeasureReach>(), [Peer]);
        Assert.Equal([Peer], reach.Reached);

        _node.Waits(_node.Lease);
        reach.AfterRounds();
        var late = _node.Begun<MeasureReach>();
        _node.Shows(_node.Status with { ReceiverRunning = true });
        reach.AfterRounds();
        _node.Answers(late, []);
        Assert.Null(reach.Reached);
    }

    [Fact]
    public void A_setting_that_mysqld_reads_at_its_start_is_pending()
    {
        var settings = new SettingsReconciler(_node.State);
        var values = SettingValues.Empty.Add("innodb_page_cleaners", "2");
        _node.State.State = _node.State.State with { Settings = ClusterSettings.None with { Version = 1, Values = values } };

        _node.Answers(_node.Begins<ApplySettings>(settings), new SettingsResult([.. values.Keys], []));

        Assert.Equal(values.Keys, settings.Report!.PendingRestart);
        _node.BeginsNothing(settings);
    }

    [Fact]
    public void An_XA_transaction_that_ended_otherwise_is_reported_and_tried_again_after_a_lease()
    {
        var errants = new ErrantReconciler(_node.State, new MysqldSteps(_node.State));
        _node.Shows(_node.Status with { ApplierRunning = false, ApplierErrorNumber = Errants.UnknownBranch });
        var otherwise = new Reason(ReasonCodes.EndedOtherwise, "it was rolled back here");

        Assert.True(_node.Ends(_node.Begins<PassKnownEnd>(errants), new EffectResult { Failure = otherwise }));

        Assert.Equal(otherwise.Text, errants.EndedOtherwise);
        _node.BeginsNothing(errants);
        _node.Waits(_node.Lease);
        Assert.False(_node.Begins<PassKnownEnd>(errants).Force);
    }

    [Fact]
    public void A_term_counts_as_checked_only_for_a_while_after_it_was_read()
    {
        var terms = new PrimaryTermTracker(_node.State);
        var read = _node.Begins<ReadPrimaryTerm>(terms);
        Assert.False(terms.IsChecked);

        _node.Answers(read, new StandbyResult { Turn = PrimaryTerm.First("cluster") });

        Assert.True(terms.IsChecked);
        _node.Waits(TimeSpan.FromSeconds(5));
        Assert.False(terms.IsChecked);
    }

    [Fact]
    public void The_relay_log_is_read_for_one_member_at_a_time()
    {
        var parts = new NodeContext(_node.State.Options, _node.Restored, new Random(1), _node.State.Now, (_, _) => { });
        var transfer = new CommitTransfer(_node.State, parts.Reconciler, parts.Steps, parts.Results);
        var request = new CommitsRequest(1, GtidSet.Of(Uuid, 11));
        transfer.Receive(Peer, request);
        transfer.Receive(Peer, request);

        _node.Answers(_node.Begun<ReadRelayLog>(), new RelayLogPiece(request.Missing, [1, 2]));

        Assert.Equal([1, 2], _node.Sent<CommitsResponse>().Events);
    }
}
