namespace MySqlHa.Tests.Servers.RealMysqld.Beliefs;

/// <summary>All that the simulator's MySQL is made of, and what shows each of it on real servers.</summary>
internal static class BeliefTable
{
    private const string Relay = nameof(RelayLogTests) + ".";
    private const string Clients = nameof(ClientsInTheWayTests) + ".";
    private const string Waiting = nameof(WaitingClientTests) + ".";
    private const string Replication = nameof(ReplicationTests) + ".";
    private const string Rewinds = nameof(RewindTests) + ".";
    private const string Settings = nameof(SettingsTests) + ".";

    public static readonly IReadOnlyList<Belief> Rows =
    [
        new("starts closed", "After a start, the server is read-only and offline, and neither replication thread runs", "SimMysqld.Start", [Verb.Start], []),
        new("crash keeps logs", "`kill -9` removes nothing from the binary log or the relay log. Waiting clients are told nothing", "SimMysqld.Die",
            [Verb.Kill, Verb.Write], [Waiting + nameof(WaitingClientTests.Fencing_never_gives_a_waiting_client_its_OK)]),
        new("start commits", "A start commits everything in the binary log, acknowledged or not", "SimMysqld.Start", [Verb.Write, Verb.Kill, Verb.Start], []),
        new("log shows the future", "The binary log of a killed server contains exactly what its next start commits", "SimMysqld.Logged", [],
            [nameof(BinlogHeldTests) + "." + nameof(BinlogHeldTests.The_binary_log_of_a_killed_leader_tells_what_its_next_start_commits)]),
        new("cut is undone", "Transactions that are cut from the end of the binary log before a start are rolled back", "SimMysqld.Cut",
            [Verb.Rewind], [Rewinds + nameof(RewindTests.A_tail_of_rows_and_tables_is_archived_readably_cut_and_undone)]),
        new("folder stays", "MySQL 8.4 keeps the folder of a rolled-back `CREATE DATABASE`, and then neither creates nor drops that schema",
            "SimMysqld.LeftFolders", [],
            [Rewinds + nameof(RewindTests.An_undone_schema_leaves_a_folder_on_MySQL_8_and_an_undone_account_leaves_nothing)]),
        new("logins wait", "An account statement that waits for its acknowledgement blocks every login, also an agent's",
            "SimMysqld.LoginsWait", [],
            [Waiting + nameof(WaitingClientTests.An_account_statement_that_waits_keeps_everybody_from_logging_in_and_a_look_tells)]),
        new("accounts wait", "A read lock on `mysql.columns_priv` delays account statements before they block any login",
            "SimAccountGate.Pass", [],
            [nameof(AccountGateTests) + "." + nameof(AccountGateTests.Account_statements_wait_while_a_follower_logs_in)]),
        new("shutdown confirms", "SIGTERM confirms waiting commits to their clients, although no follower has them",
            "SimMysqld.Shutdown", [],
            [Waiting + nameof(WaitingClientTests.A_shutdown_gives_a_waiting_client_its_OK_though_no_follower_has_the_commit)]),
        new("settings change", "A running server takes a value at once, refuses it, or reads that setting only at its start",
            "SimMysqld.Variables", [Verb.Configure],
            [Settings + nameof(SettingsTests.What_can_be_set_live_is_and_the_rest_is_named)]),
        new("start resets settings", "A start forgets `SET GLOBAL` and takes the configured values. A bad value ends the start",
            "SimMysqld.Take", [Verb.Configure, Verb.Start],
            [Settings + nameof(SettingsTests.A_mysqld_with_a_setting_that_it_does_not_start_with_says_so)]),
        new("commits wait", "A commit completes when W followers have acknowledged it or a later one", "SimMysqld.Acknowledge",
            [Verb.Lead, Verb.Write, Verb.Follow], [Waiting + nameof(WaitingClientTests.A_marker_releases_a_client_whose_acknowledgement_was_lost)]),
        new("rotation waits", "Before a leader starts a new binary log file, it completes all written commits and accepts no new ones",
            "SimMysqld.Rotate", [], [nameof(RotationTests) + "." + nameof(RotationTests.No_marker_frees_a_commit_that_a_rotation_waits_for)]),
        new("read-only waits", "`SET GLOBAL super_read_only` returns only when no commit is in progress", "SimMysqld.CloseForWrites", [Verb.Demote],
            [Waiting + nameof(WaitingClientTests.A_demotion_waits_for_the_last_acknowledgement_and_names_the_final_set)]),
        new("lock protects", "Only the holder of the agents' lock can open a server to writes", "SimMysqld.OpenForWrites", [Verb.Lead],
            [Replication + nameof(ReplicationTests.A_new_agent_takes_the_lock_and_the_old_ones_opening_effects_are_refused)]),
        new("receiver stops", "After `STOP REPLICA IO_THREAD` nothing more is received", "SimMysqld.StopReceiver", [Verb.Promise],
            [Replication + nameof(ReplicationTests.A_promise_names_all_that_is_held_and_nothing_is_received_after_it)]),
        new("change of source", "`CHANGE REPLICATION SOURCE TO` deletes the relay log if neither replication thread runs, and keeps it while the applier runs",
            "SimMysqld.ChangeSource", [Verb.Follow, Verb.StopApplier],
            [Relay + nameof(RelayLogTests.A_follower_that_was_started_anew_keeps_what_it_received_when_it_moves)]),
        new("damaged relay log", "A relay log without its last file is never read further; after it is deleted, a new one is", "SimMysqld.TearRelayLog",
            [Verb.Tear, Verb.DropRelayLog],
            [Relay + nameof(RelayLogTests.A_relay_log_that_cannot_be_read_is_seen_and_dropped_and_its_content_fetched_again)]),
        new("applier waits", "A reader's lock blocks the applier, while the receiver continues to acknowledge", "SimMysqld.Apply",
            [Verb.Block, Verb.Unblock, Verb.StartApplier], []),
        new("readers end", "The applier continues when the sessions end that MySQL names as blocking it", "SimMysqld.EndReaders",
            [Verb.Free], [Clients + nameof(ClientsInTheWayTests.Whoever_holds_the_applier_up_is_named_and_ended_and_nobody_else)]),
        new("applier fails", "An error stops the applier at each start, while the receiver continues to acknowledge", "SimMysqld.Collides",
            [], [Clients + nameof(ClientsInTheWayTests.An_applier_that_ended_with_an_error_ends_again_and_its_follower_acknowledges_on)]),
        new("writers block", "`SET GLOBAL super_read_only` waits for statements that write and for `LOCK TABLES … WRITE`", "SimMysqld.StatementSince",
            [], [Clients + nameof(ClientsInTheWayTests.A_statement_that_keeps_a_leader_writable_is_named_and_ended_by_its_demotion)]),
        new("known is skipped", "A server is not sent what it already has. It accepts transactions that it once wrote itself", "SimMysqld.Receive", [Verb.Follow],
            [Replication + nameof(ReplicationTests.A_server_whose_data_was_lost_takes_what_it_once_wrote_itself)]),
        new("purged logs", "A receiver stops if its source has purged what it needs", "SimReceiver.Connect", [Verb.Expire, Verb.Follow], []),
        new("XA passes", "A read-only server refuses `COMMIT`, but neither `XA PREPARE` nor `XA COMMIT`", "SimBranches.End", [Verb.PrepareXa, Verb.CommitXa],
            [nameof(ErrantTests) + "." + nameof(ErrantTests.What_a_follower_wrote_by_itself_is_taken_in_under_its_own_identifiers)]),
        new("statements that write", "`ANALYZE` of a temporary table writes a transaction, even on a read-only server", "SimMysqld.Analyze", [Verb.Analyze], []),
        new("clone waits", "`CLONE` waits at its end for every commit in progress on its donor", "SimMysqld.CommitsUnderWay", [],
            [nameof(CourseTests) + "." + nameof(CourseTests.It_finds_a_model_whose_clones_do_not_wait_for_commits)]),
        new("refused clone", "If the servers' settings do not match, `CLONE` refuses before it deletes anything", "SimMysqld.KeepData", [],
            [nameof(CloneAndArchiveTests) + "." + nameof(CloneAndArchiveTests.A_clone_that_MySQL_refuses_leaves_the_data_as_it_was)]),
        new("clone copies", "A clone has everything that its donor had committed, a new `server_uuid` and no binary logs", "SimMysqld.CloneFrom",
            [Verb.Clone],
            [nameof(CloneAndArchiveTests) + "."
                + nameof(CloneAndArchiveTests.A_node_with_transactions_of_its_own_archives_them_and_comes_back_as_a_clone_with_a_new_uuid)]),
    ];
}
