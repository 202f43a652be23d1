using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Tables;

/// <summary>
/// R17: repairs tables of a follower while its receiver goes on. The leader begins a snapshot at a known GTID set, the applier runs exactly
/// to that set, and the rows that differ are copied. Tables at which the applier stops are left out of replication until then.
/// </summary>
/// <param name="save">Keeps a statement that restores replaced rows.</param>
public sealed class TableRepair(
    ServerAccess leader,
    ServerAccess follower,
    Func<string, Task> save,
    CancellationToken cancellation)
{
    private const int Attempts = 20;
    private const int LockAttempts = 8;

    /// <summary>A failure then costs a clone.</summary>
    private const int LockAttemptsAfterChange = 40;

    private static readonly TimeSpan CleanUpTimeout = TimeSpan.FromSeconds(10);

    private readonly HashSet<TableName> _tables = [];
    private readonly HashSet<TableName> _ignored = [];

    /// <summary>Transactions were skipped or rows were written, so after a failure only a clone helps.</summary>
    public bool HasChanged { get; private set; }

    /// <summary>Rebuilds indexes after the rows are repaired, while the applier is stopped; null: none.</summary>
    public Func<TableReader, Task>? Rebuild { get; init; }

    public async Task<Outcome<Nothing>> RunAsync(IEnumerable<TableName> tables)
    {
        _tables.UnionWith(tables);
        var repaired = await Outcomes.OfAsync(RepairAsync, () => "a repair");
        if (repaired is Outcome<Nothing>.Failed failed)
        {
            // The server's message may contain rows.
            repaired = failed with { Sentence = "a statement of the repair failed" };
        }

        var isRepaired = repaired is Outcome<Nothing>.Done;
        var limit = ServerCalls.Within(CleanUpTimeout, CancellationToken.None);
        await using var local = new TableReader(follower, limit);
        var resumed = await Outcomes.OfAsync(
            () => ResumeAsync(local, admitsClients: isRepaired || !HasChanged),
            () => "the end of a repair");
        return isRepaired ? resumed : repaired;
    }

    private static async Task<Nothing> ResumeAsync(TableReader local, bool admitsClients)
    {
        _ = await local.UseAsync(ApplierPause.StopAsync);
        _ = await local.RunAsync(
            $"{Filter([])}; {Statements.CloseToWrites}; {Statements.StartApplier}");
        if (admitsClients)
        {
            _ = await local.RunAsync("SET GLOBAL offline_mode = OFF");
        }

        return default;
    }

    /// <summary>A repair writes without the binary log. On a leader, no follower would get these rows.</summary>
    private static void RequireFollower(ServerStatus status)
    {
        if (!status.ReadOnly)
        {
            throw new RefusedException(
                RefusalReason.Writable, "This server is writable, and only the tables of a follower are repaired.");
        }
    }

    private static string Filter(IEnumerable<TableName> tables) =>
        $"CHANGE REPLICATION FILTER REPLICATE_IGNORE_TABLE = ({string.Join(", ", tables.Select(Sql.Name))}) FOR CHANNEL ''";

    private static async Task<RelatedTables> RelatedAsync(TableReader local) => new(await local.UseAsync(Catalog.ForeignKeysAsync));

    private async Task<Nothing> RepairAsync()
    {
        await using var local = new TableReader(follower, cancellation) { LimitsScans = false };
        await using var probe = new Probe(follower);

        // If this agent ends, the next one finds super_read_only off and kills mysqld, which removes the filter too.
        _ = await local.RunAsync(
            $"{Statements.CloseToClients}; SET GLOBAL super_read_only = OFF;"
            + $" {DefinitionWriter.AgentSession}, sql_log_bin = 0, sql_require_primary_key = 0");
        for (var attempt = 1; _tables.Count > 0; attempt++)
        {
            var isRepaired = await TryAsync(local, probe);
            if (isRepaired)
            {
                break;
            }

            if (attempt == Attempts)
            {
                throw new RefusedException(
                    RefusalReason.Busy, "The tables were locked or altered at each attempt.");
            }
        }

        if (Rebuild is not null)
        {
            _ = await local.UseAsync(ApplierPause.StopAsync);
            RequireFollower(await StatusAsync(probe));
            await Rebuild(local);
            if (_tables.Count == 0)
            {
                return default;
            }
        }

        // The logs lack what was skipped and have the rows that were wrong. Like a clone, this server serves only what follows.
        var status = await local.RowAsync($"{Statements.RotateLogs}; SHOW BINARY LOG STATUS");
        var newest = status.Text("File");
        var logs = await local.RunAsync($"{Statements.PurgeLogs(newest)}; SHOW BINARY LOGS");
        var isPurged = logs is [var oldest, ..] && oldest["Log_name"] == newest;
        if (!isPurged)
        {
            throw new RefusedException(
                RefusalReason.Busy, "The old binary logs are still being read.");
        }

        return default;
    }

    /// <summary>False: it has to begin again, with more tables or a new snapshot.</summary>
    private async Task<bool> TryAsync(TableReader local, Probe probe)
    {
        _ = await local.UseAsync(ApplierPause.StopAsync);
        var before = await StatusAsync(probe);
        RequireFollower(before);
        if (before.Applier.ErrorNumber > 0)
        {
            await PassErrorAsync(local, before.Applier);
        }

        await using var source = new TableReader(leader, cancellation) { LimitsScans = false, Yields = true };
        var localOthers = await ObjectRepair.OthersAsync(local, _tables);
        var (written, others) = await SnapshotAsync(
            source, locksDefinitions: localOthers.Count > 0);
        var moment = before.Executed.Union(written);
        if (!before.Executed.Equals(moment))
        {
            var lockedTables = _tables.Count;
            var reached = await ApplyPastErrorsAsync(local, probe, moment);
            if (!reached.Equals(moment) || _tables.Count > lockedTables)
            {
                return false;
            }
        }

        HasChanged = true;
        try
        {
            await new ObjectRepair(source, local, save).RunAsync(_tables, others);
            var after = await StatusAsync(probe);
            if (after.Executed.Equals(moment))
            {
                return true;
            }
        }
        catch (Exception e) when (TableReader.IsAltered(e))
        {
            // The next snapshot has the new definition.
        }

        Ignore(await RelatedAsync(local), _tables.Where(table => table.Name.Length > 0));
        return false;
    }

    /// <summary>Returns a GTID set at which the tables are as in the snapshot, and the other objects at that moment.</summary>
    private async Task<(GtidSet, List<Definition>)> SnapshotAsync(
        TableReader source, bool locksDefinitions)
    {
        if (!await source.UseAsync(UserSchemas.SeesAllAsync))
        {
            throw new RefusedException(
                RefusalReason.NotInForce, "The leader's agent has not allowed repairs yet.");
        }

        var objects = await source.UseAsync(c => Catalog.ObjectsAsync(c, null, null));
        var existing = objects.Select(what => what.AsTable()).ToHashSet();
        var tables = _tables.Where(existing.Contains).ToList();
        locksDefinitions |= tables.Count == 0
            || (await ObjectRepair.OthersAsync(source, _tables)).Count > 0;
        var attempts = HasChanged ? LockAttemptsAfterChange : LockAttempts;
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                List<string> locks = locksDefinitions ? [LeaderLock.Definitions] : [];
                if (tables.Count > 0)
                {
                    locks.Add(LeaderLock.Tables(tables, urgent: attempt % 2 == 0));
                }

                var take = string.Join("; ", locks);
                return await LeaderLock.HoldAsync(leader, take, BeginAsync, cancellation);
            }
            catch (Exception e) when (IsLockLost(e) && attempt < attempts)
            {
                // Clients have waited behind the lock.
                await Task.Delay(TimeSpan.FromSeconds(Math.Min(attempt, 5)), cancellation);
            }
        }

        static bool IsLockLost(Exception e) =>
            TableReader.IsAltered(e) || e is RefusedException { Refusal.Reason: RefusalReason.NotApplied };

        async Task<(GtidSet, List<Definition>)> BeginAsync(TableReader holder)
        {
            await source.BeginSnapshotAsync();
            var written = await holder.WrittenAsync();
            _ = await holder.RunAsync("UNLOCK TABLES");
            var others = locksDefinitions ? await ObjectRepair.OthersAsync(holder, _tables) : [];
            return (written, await holder.DefinitionsAsync(others));
        }
    }

    /// <summary>Returns the applied transactions. Tables that stop the applier on its way are collected for the next snapshot.</summary>
    private async Task<GtidSet> ApplyPastErrorsAsync(TableReader local, Probe probe, GtidSet moment)
    {
        var status = await ApplyAsync(local, probe, moment);
        while (status.Applier.ErrorNumber > 0)
        {
            await PassErrorAsync(local, status.Applier);
            status = await ApplyAsync(local, probe, moment);
        }

        if (_ignored.Count > 0)
        {
            // The applied DDL may have added cascades.
            Ignore(await RelatedAsync(local), _ignored);
        }

        return status.Executed;
    }

    private async Task<ServerStatus> ApplyAsync(TableReader local, Probe probe, GtidSet moment)
    {
        HasChanged |= _ignored.Count > 0;
        _ = await local.RunAsync($"{Filter(_ignored)}; {Statements.ApplyUntil(moment)}");
        var status = await StatusAsync(probe);
        while (status is { Applier.State: ReplicationState.On }
            && !status.Executed.Contains(moment))
        {
            if (status.Receiver.State == ReplicationState.Off)
            {
                throw new RefusedException(RefusalReason.NotApplied, "The receiver has stopped.");
            }

            await Task.Delay(50, cancellation);
            status = await StatusAsync(probe);
        }

        _ = await local.UseAsync(ApplierPause.StopAsync);
        return await StatusAsync(probe);
    }

    /// <summary>Leaves the table out of replication at which the applier has stopped.</summary>
    private async Task PassErrorAsync(TableReader local, ApplierStatus failed)
    {
        if (failed.Table is not { } table || _ignored.Contains(table))
        {
            throw new RefusedException(
                RefusalReason.NotApplied, $"The applier stops at {failed.ErrorText}.");
        }

        // Later errors of foreign keys are the usual result of leaving tables out. One with another cause returns after this repair.
        var related = await RelatedAsync(local);
        if (_ignored.Count == 0)
        {
            _tables.UnionWith(related.Suspects(table, failed.ErrorNumber));
        }

        Ignore(related, [table]);
    }

    private void Ignore(RelatedTables related, IEnumerable<TableName> tables)
    {
        _ignored.UnionWith(related.WithCascades(tables));
        _tables.UnionWith(_ignored);
    }

    private async Task<ServerStatus> StatusAsync(Probe probe) =>
        await probe.RunAsync(cancellation) is ProbeOutcome.Answered { Status: var status }
            ? status
            : throw new RefusedException(
                RefusalReason.Busy, "The follower's status could not be read.");
}
