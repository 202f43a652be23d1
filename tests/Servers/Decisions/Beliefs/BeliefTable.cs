using MySqlHa.Tests.Servers.Administration;
using MySqlHa.Tests.Servers.Flushing;
using MySqlHa.Tests.Servers.Replication;
using MySqlHa.Tests.Servers.Supervision;
using MySqlHa.Tests.Servers.Tables;

namespace MySqlHa.Tests.Servers.Beliefs;

/// <summary>All assumptions of the simulated MySQL, and the tests that verify each on real servers.</summary>
internal static class BeliefTable
{
    private const string Relay = nameof(RelayLogTests) + ".";
    private const string Half = nameof(HalfReceivedTests) + ".";
    private const string Clients = nameof(ClientsInTheWayTests) + ".";
    private const string Waiting = nameof(WaitingClientTests) + ".";
    private const string Replication = nameof(ReplicationTests) + ".";
    private const string Rewinds = nameof(RewindTests) + ".";
    private const string Settings = nameof(SettingsTests) + ".";

    public static readonly IReadOnlyList<Belief> Rows =
    [
        new("starts closed", "After a start, the server is read-only and offline, and neither replication thread runs",
            "SimMysqld.Start", [Verb.Start], []),
        new("crash keeps logs", "`kill -9` removes nothing from the binary log or the relay log. Waiting clients are told nothing",
            "SimMysqld.Die",
            [Verb.Kill, Verb.Write], [Waiting + nameof(WaitingClientTests.Fencing_never_gives_a_waiting_client_its_OK)]),
        new("start commits", "A start commits everything in the binary log, acknowledged or not",
            "SimMysqld.Start", [Verb.Write, Verb.Kill, Verb.Start], []),
        new("log shows the future", "The binary log of a killed server contains exactly what its next start commits",
            "SimMysqld.Logged", [],
            [nameof(BinlogHeldTests) + "." + nameof(BinlogHeldTests.The_binary_log_of_a_killed_leader_shows_what_its_next_start_commits)]),
        new("cut is undone", "Transactions that are cut from the end of the binary log before a start are rolled back", "SimMysqld.Cut",
            [Verb.Rewind], [Rewinds + nameof(RewindTests.A_tail_of_rows_and_tables_is_archived_readably_cut_and_undone)]),
        new("folder stays", "MySQL 8.4 keeps the folder of a rolled-back `CREATE DATABASE`, and then neither creates nor drops that schema",
            "SimMysqld.LeftFolders", [],
            [Rewinds + nameof(RewindTests.An_undone_schema_leaves_a_folder_on_MySQL_8_and_an_undone_account_leaves_nothing)]),
        new("logins wait", "An account statement that waits for its acknowledgement blocks every login, also an agent's",
            "SimMysqld.LoginsWait", [],
            [Waiting + nameof(WaitingClientTests.A_waiting_account_statement_blocks_all_logins_and_a_probe_detects_it)]),
        new("accounts wait", "A read lock on `mysql.columns_priv` delays account statements before they block any login",
            "SimAccountGate.Pass", [],
            [nameof(AccountGateTests) + "." + nameof(AccountGateTests.Account_statements_wait_while_a_follower_logs_in)]),
        new("shutdown confirms", "SIGTERM confirms waiting commits to their clients, although no follower has them",
            "SimMysqld.Shutdown", [],
            [Waiting + nameof(WaitingClientTests.A_shutdown_gives_a_waiting_client_its_OK_though_no_follower_has_the_commit)]),
        new("settings change", "A running server takes a value at once, refuses it, or reads that setting only at its start",
            "SimMysqld.Variables", [Verb.Configure],
            [Settings + nameof(SettingsTests.Dynamic_settings_are_applied_and_the_rest_are_reported)]),
        new("start resets settings", "A start forgets `SET GLOBAL` and takes the configured values. A bad value ends the start",
            "SimMysqld.Take", [Verb.Configure, Verb.Start],
            [Settings + nameof(SettingsTests.A_start_that_fails_on_a_setting_reports_the_value)]),
        new("commits wait", "A commit completes when W followers have acknowledged it or a later one", "SimMysqld.Acknowledge",
            [Verb.Lead, Verb.Write, Verb.Follow],
            [Waiting + nameof(WaitingClientTests.A_marker_releases_a_client_whose_acknowledgement_was_lost)]),
        new("rotation waits", "Before a leader starts a new binary log file, it completes all written commits and accepts no new ones",
            "SimMysqld.Rotate", [],
            [nameof(RotationTests) + "." + nameof(RotationTests.No_marker_frees_a_commit_that_a_rotation_waits_for)]),
        new("acknowledgements stop", "A leader can stop reading acknowledgements, while it accepts and sends new commits",
            "SimMysqld.AcksLost", [],
            ["StuckAcksTests.A_leader_that_reads_no_more_acknowledgements_is_replaced_and_no_row_is_lost"]),
        new("read-only waits", "`SET GLOBAL super_read_only` returns only when no commit is in progress",
            "SimMysqld.CloseForWrites", [Verb.Demote],
            [Waiting + nameof(WaitingClientTests.A_demotion_waits_for_the_last_acknowledgement_and_names_the_final_set)]),
        new("lock protects", "Only the holder of the agents' lock can open a server to writes", "SimMysqld.OpenForWrites", [Verb.Lead],
            [Replication + nameof(ReplicationTests.A_new_agent_takes_the_lock_and_the_old_ones_opening_effects_are_refused)]),
        new("receiver stops", "After `STOP REPLICA IO_THREAD` nothing more is received", "SimMysqld.StopReceiver", [Verb.Promise],
            [Replication + nameof(ReplicationTests.A_promise_lists_all_held_transactions_and_stops_the_receiver)]),
        new("change of source",
            "`CHANGE REPLICATION SOURCE TO` deletes the relay log if neither replication thread runs, and keeps it while the applier runs",
            "SimMysqld.ChangeSource", [Verb.Follow, Verb.StopApplier],
            [Relay + nameof(RelayLogTests.A_restarted_follower_keeps_its_relay_log_when_it_changes_source)]),
        new("damaged relay log", "A relay log without its last file is never read further; after it is deleted, a new one is",
            "SimMysqld.TearRelayLog",
            [Verb.Tear, Verb.DropRelayLog],
            [Relay + nameof(RelayLogTests.An_unreadable_relay_log_is_detected_dropped_and_fetched_again)]),
        new("damaged binary log", "A damaged log stops every receiver. One that holds all of it is served from the next log",
            "SimMysqld.CannotServe", [],
            [Relay + nameof(RelayLogTests.A_damaged_binary_log_stops_receivers_until_they_need_only_the_next_log)]),
        new("applier waits", "A reader's lock blocks the applier, while the receiver continues to acknowledge", "SimMysqld.Apply",
            [Verb.Block, Verb.Unblock, Verb.StartApplier], []),
        new("readers end", "The applier continues when the sessions end that MySQL names as blocking it", "SimMysqld.EndReaders",
            [Verb.Free], [Clients + nameof(ClientsInTheWayTests.Only_sessions_that_block_the_applier_are_reported_and_killed)]),
        new("applier fails", "An error stops the applier at each start, while the receiver continues to acknowledge", "SimMysqld.Collides",
            [], [Clients + nameof(ClientsInTheWayTests.A_failed_applier_fails_again_while_its_follower_keeps_acknowledging)]),
        new("table is repaired", "After a repair the follower has the leader's rows, applies again, and has no older binary logs",
            "SimMysqld.RepairFrom", [],
            [$"{nameof(ComparerTests)}.{nameof(ComparerTests.Each_planted_difference_is_named_and_repaired)}"]),
        new("writers block", "`SET GLOBAL super_read_only` waits for statements that write and for `LOCK TABLES … WRITE`",
            "SimMysqld.StatementSince",
            [], [Clients + nameof(ClientsInTheWayTests.A_statement_that_blocks_a_demotion_is_reported_and_killed)]),
        new("known is skipped", "A server is not sent what it already has. It accepts transactions that it once wrote itself",
            "SimMysqld.Receive", [Verb.Follow],
            [Replication + nameof(ReplicationTests.A_server_that_lost_its_data_receives_its_own_earlier_transactions)]),
        new("half is applied",
            "An applier begins a transaction before its end has arrived. The server can take writes while it rolls that back",
            "SimLargeWork.RollBackHalf", [],
            [Half + nameof(HalfReceivedTests.A_follower_with_half_a_transaction_takes_writes_while_it_rolls_that_back)]),
        new("relay log is passed on",
            "A server receives and applies transactions from another follower's relay log, if an agent plays the source",
            "SimMysqld.Receive", [],
            [$"{nameof(LastCommitsTests)}.{nameof(LastCommitsTests.A_follower_receives_what_only_the_relay_log_of_another_has)}"]),
        new("room returns",
            "An ended `ALTER` or sort frees its room, and temporary tables free theirs with the session."
                + " After a crash, only a start deletes a half copy",
            "SimSpace.End", [], ["HarmfulStoryTests.No_statement_takes_the_cluster_down"]), // in tests/Clusters
        new("purged logs", "A receiver stops if its source has purged what it needs",
            "SimReceiver.Connect", [Verb.Expire, Verb.Follow], []),
        new("XA passes", "A read-only server refuses `COMMIT`, but neither `XA PREPARE` nor `XA COMMIT`",
            "SimBranches.End", [Verb.PrepareXa, Verb.CommitXa],
            [nameof(ErrantTests) + "." + nameof(ErrantTests.A_followers_errant_transactions_are_absorbed_with_their_GTIDs)]),
        new("statements that write", "`ANALYZE` of a temporary table writes a transaction, even on a read-only server",
            "SimMysqld.Analyze", [Verb.Analyze], []),
        new("clone waits", "`CLONE` waits at its end for every commit in progress on its donor", "SimMysqld.CommitsUnderWay", [],
            [nameof(CourseTests) + "." + nameof(CourseTests.Comparison_detects_clones_that_do_not_wait_for_commits)]),
        new("refused clone", "If the servers' settings do not match, or the donor does not answer, a clone deletes nothing",
            "SimMysqld.KeepData", [],
            [nameof(CloneAndArchiveTests) + "." + nameof(CloneAndArchiveTests.A_clone_that_cannot_begin_leaves_the_data_as_it_was)]),
        new("clone copies", "A clone has everything that its donor had committed, a new `server_uuid` and no binary logs",
            "SimMysqld.CloneFrom",
            [Verb.Clone],
            [nameof(CloneAndArchiveTests) + "."
                + nameof(CloneAndArchiveTests.A_diverged_node_archives_its_transactions_and_is_cloned_with_a_new_uuid)]),
        new("logs name connections", "Only a commit's own server, and the relay logs of its direct followers, have the connection's id",
            "SimConnections.Keep", [],
            [nameof(CommitEvidenceTests) + "."
                + nameof(CommitEvidenceTests.Only_the_origin_and_its_direct_followers_know_the_connection_of_a_commit)]),
        new("engine keeps a prefix", "With one flush, a power loss sets InnoDB back to a prefix of the binary log, except for XA",
            "SimEngine.LosePower", [], [nameof(TailReplayTests)]),
        new("engine names commits", "Without the binary log, `gtid_executed` is exact for rows and atomic DDL",
            "SimEngine.StartWithoutLog", [], [nameof(TailReplayTests)]),
        new("other GTIDs mislead", "Other statements may be missing from that set, or enter it early, as `XA COMMIT` does",
            "SimEngine.Apply", [], [nameof(TailReplayTests)]),
        new("start hides a loss", "A normal start stores all GTIDs of the binary log, also those whose rows InnoDB has lost",
            "SimEngine.Open", [], [nameof(TailReplayTests)]),
    ];
}
