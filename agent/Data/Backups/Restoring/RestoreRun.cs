using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;

namespace MySqlHa.Backups;

/// <summary>
/// Makes a data directory from a base copy and the archived log. To the agent it is existing data, with which a new cluster can be founded
/// (<c>adopt</c>).
/// </summary>
/// <param name="archive">The backups of the former cluster.</param>
/// <param name="mysqld">The server program. Its series must not be older than that of the copy and the log.</param>
/// <param name="directory">An empty directory, or one that does not exist yet.</param>
public sealed class RestoreRun(ArchiveReader archive, string mysqld, string directory)
{
    private const long MiB = 1 << 20;

    /// <summary>
    /// The settings that a base copy may ask for: those that its files depend on, and with which a forged copy could do no harm.
    /// </summary>
    private static readonly string[] FileSettings =
    [
        "lower_case_table_names", "innodb_page_size", "innodb_data_file_path",
        "innodb_undo_tablespaces", "innodb_checksum_algorithm",
        "character_set_server", "collation_server",
    ];

    /// <summary>The size of a batch of relay logs, in bytes.</summary>
    internal long BatchLength { get; init; } = LogReplay.BatchBytes;

    /// <inheritdoc cref="ReplayHost.Patience"/>
    internal TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>True: the restore uses little memory and has a low priority, because production runs on this machine.</summary>
    public bool InBackground { get; init; }

    /// <summary>
    /// The data will apply the rest of the log as a standby, so only the former cluster's own accounts change, by these statements. Null:
    /// it is for a new cluster.
    /// </summary>
    public IReadOnlyList<string>? ForStandby { get; init; }

    /// <summary>The time zone of the former cluster's machines, for backups that record none; null: it is not known.</summary>
    public string? AssumedZone { get; init; }

    /// <summary>False: a restore for a new cluster sets the <see cref="Renumbered"/> tables aside.</summary>
    public bool AcceptsNewIds { get; init; }

    /// <summary>A restore for a new cluster stops at a prepared XA transaction that these do not decide.</summary>
    public XaDecisions PreparedXa { get; init; } = XaDecisions.None;

    /// <summary>After the replay: the tables whose rows it has numbered, so that they may have other ids than in the cluster.</summary>
    public IReadOnlyList<TableName> Renumbered { get; private set; } = [];

    /// <summary>For a visit; null: its data is deleted also after an interruption.</summary>
    public KeptRestore? Kept { get; init; }

    /// <summary>The rate limit in MiB per second for writing the base copy; 0: no limit.</summary>
    public int Rate { get; init; }

    /// <summary>The work steps back while this is seen; null: there are no clients.</summary>
    public ClientStrain? Strain { get; init; }

    /// <summary>Why the text cannot be the <see cref="AssumedZone"/>; null: it can.</summary>
    public static string? AgainstZone(string zone) => ServerZone.IsKnown(zone) ? null : $"is no time zone; use {ServerZone.Allowed}";

    /// <summary>Whether a restore into this directory would go on with what an earlier one has fetched.</summary>
    public static bool CanResume(string directory) => RestoreFolder.IsUnfinished(directory);

    /// <summary>
    /// Kills the server of an earlier restore into this directory that still runs although its restore has ended. Its data is no longer
    /// needed.
    /// </summary>
    public static void EndEarlier(string directory) =>
        PrivateMysqld.KillEarlier(RestoreFolder.RunOf(directory));

    /// <summary>Throws <see cref="RestoreRefusedException"/> if this server program cannot restore the plan.</summary>
    public static async Task RequireServerAsync(RestorePlan plan, string mysqld, CancellationToken cancellation)
    {
        try
        {
            _ = RequireVersion(plan, mysqld, (await MysqldBinary.InspectAsync(mysqld, cancellation)).Version);
        }
        catch (SupervisionException e)
        {
            throw new RestoreFailedException(e.Message, e);
        }
    }

    /// <summary>Call this before anything is read. Throws <see cref="RestoreRefusedException"/> if the directory is not empty.</summary>
    public static void RequireEmpty(string directory) => RestoreFolder.RequireEmpty(directory);

    /// <summary>
    /// Returns remarks for the operator about the restored data. Throws <see cref="RestoreRefusedException"/> before anything is written,
    /// and <see cref="RestoreFailedException"/>, <see cref="BackupDamagedException"/> or <see cref="BackupStorageException"/> later. Then
    /// the directory is as it was before, unless the fault may pass or a decision is missing: see <see cref="CanResume"/>.
    /// </summary>
    public Task<ImmutableArray<string>> RunAsync(
        RestorePlan plan, IProgress<RestoreProgress> progress, CancellationToken cancellation) =>
        RunAsync(plan, null, progress, cancellation);

    /// <summary>Restores the data for a temporary server, and deletes the data at the end.</summary>
    /// <param name="plan">See <see cref="RunAsync(RestorePlan, IProgress{RestoreProgress}, CancellationToken)"/>.</param>
    /// <param name="visit">Called while the server runs, to read the restored data.</param>
    /// <param name="progress">Receives the progress.</param>
    /// <param name="cancellation">Ends the restore.</param>
    /// <returns>Remarks for the operator about the restored data.</returns>
    public Task<ImmutableArray<string>> VisitAsync(
        RestorePlan plan,
        Func<ServerAccess, Task> visit,
        IProgress<RestoreProgress> progress,
        CancellationToken cancellation) =>
        RunAsync(plan, visit, progress, cancellation);

    private async Task<ImmutableArray<string>> RunAsync(
        RestorePlan plan,
        Func<ServerAccess, Task>? visit,
        IProgress<RestoreProgress> progress,
        CancellationToken cancellation)
    {
        try
        {
            return await MakeAsync(plan, visit, progress, cancellation);
        }
        catch (SupervisionException e)
        {
            throw new RestoreFailedException(e.Message, e) { IsPassing = MayPass(e) };
        }
    }

    private async Task<ImmutableArray<string>> MakeAsync(
        RestorePlan plan,
        Func<ServerAccess, Task>? visit,
        IProgress<RestoreProgress> progress,
        CancellationToken cancellation)
    {
        var settings = SettingsOf(plan.Copy.Copy);
        var binary = await MysqldBinary.InspectAsync(mysqld, cancellation);
        var advice = RequireVersion(plan, mysqld, binary.Version);
        var restored = await RestoredSettings.ReadAsync(archive, plan, AssumedZone, cancellation);
        using var folder = RestoreFolder.Take(directory);
        var options = new MysqldOptions
        {
            Command = mysqld,
            DataDirectory = folder.Data,
            RunDirectory = folder.Run,
            ErrorLog = folder.ErrorLog,
            Host = "127.0.0.1", // the server does not listen on it
            ServerId = 1,
            Settings = settings,
        };
        PrivateMysqld.KillEarlier(folder.Run);
        var kept = Kept?.For(plan);
        folder.Clear(keepsNote: kept is not null);
        if (kept is null)
        {
            folder.MakeRoom(plan);
        }

        ImmutableArray<string> notes;
        try
        {
            await (kept is null ? FetchAsync(plan, folder, progress, cancellation) : Task.CompletedTask);
            notes = await ServeAsync(plan, folder, options, restored, advice, visit, progress, cancellation);
        }
        catch (Exception e)
            when (cancellation.IsCancellationRequested ? Kept is not null : MayPass(e) && (visit is null || Kept is not null))
        {
            Kept?.NoteInterruption();
            folder.IsKept = true;
            throw;
        }

        if (visit is null)
        {
            DataDirectory.ForgetServerUuid(folder.Data);
            if (ForStandby is null)
            {
                notes = notes.AddRange(await restored.WriteAsync(options, cancellation));
            }

            folder.Finish();
        }

        return notes;
    }

    private static bool MayPass(Exception e) =>
        e is BackupStorageException
            or RestoreFailedException { IsPassing: true }
            or RestoreRefusedException { AwaitsDecision: true }
            or SupervisionException { Error: SupervisionError.Stalled };

    private async Task FetchAsync(
        RestorePlan plan,
        RestoreFolder folder,
        IProgress<RestoreProgress> progress,
        CancellationToken cancellation)
    {
        try
        {
            var steps = new InlineProgress(
                p => progress.Report(new RestoreProgress(RestoreStep.Fetch, p.Done, p.Total)));
            var pace = Pace.Of(Rate, Strain);
            var (id, copy, _) = plan.Copy;
            await CopyWriter.RestoreAsync(
                archive.Vault, id, copy, folder.Data, pace, steps, cancellation);
        }
        catch (CopyException e)
        {
            throw new RestoreFailedException(e.Message, e);
        }
    }

    /// <summary>Starts a private server on the copy, lets it apply the log, and shuts it down.</summary>
    private async Task<ImmutableArray<string>> ServeAsync(
        RestorePlan plan,
        RestoreFolder folder,
        MysqldOptions options,
        RestoredSettings settings,
        string advice,
        Func<ServerAccess, Task>? visit,
        IProgress<RestoreProgress> progress,
        CancellationToken cancellation)
    {
        var besideProduction = InBackground || visit is not null;
        var data = plan.CopyBytes + plan.LogBytes;
        var pool = PoolFor(MachineMemory.Available() ?? 0, data, besideProduction);

        // With more data than cache, workers mostly wait for pages, so there are more of them than cores.
        var workers = InBackground ? 4 : Math.Clamp(Environment.ProcessorCount, 8, 16);
        var replay = new ReplaySettings(Path.Combine(folder.Relay, "relay"), pool, workers)
        {
            LowPriority = InBackground,
        };
        SecretFile.CreateDirectory(folder.Relay);
        var log = MysqldErrorLog.FromNow(options.ErrorLog);
        var isVisited = false;
        var account = MakeAccount();
        await using var host = new ReplayHost(options, replay, account) { Patience = Patience };
        try
        {
            var (id, copy, _) = plan.Copy;
            var kept = Kept?.For(plan);
            var server = await host.WithAsync(kept is null ? settings.OfCopy : settings.OfCopy.SetItems(plan.DataSettings), cancellation);
            if (kept is not null)
            {
                await RequireAsync(server, plan.Transactions, "the data of the interrupted restore", cancellation);
                (Renumbered, isVisited) = (kept.Renumbered, true);
                await visit!(host.Access);
                return kept.Remarks;
            }

            await RequireAsync(server, copy.Transactions, $"the base copy {id}", cancellation);
            var numbered = await NumberedTables.BeginAsync(host.Access, plan.Replayed, cancellation);
            var logReplay = new LogReplay(archive, host, folder, progress, BatchLength)
            {
                Strain = Strain,
                Settings = settings,
                Numbered = numbered,
            };
            await logReplay.RunAsync(plan, cancellation);
            server = await host.WithAsync(null, cancellation);
            await RequireAsync(server, plan.Transactions, "the restored data", cancellation);
            Renumbered = numbered.Tables;
            var otherWords = await logReplay.StopWords.RebuildAsync(host.Access, cancellation);
            if (visit is not null)
            {
                isVisited = true; // a later failure is not this server's fault
                await (Kept?.CompleteAsync(host.Access, plan, Renumbered, otherWords, cancellation) ?? Task.CompletedTask);
                await visit(host.Access);
                return [.. otherWords];
            }

            progress.Report(new RestoreProgress(RestoreStep.Finish, 0, 0));

            // Their locks would block the statements that follow.
            var ended = ForStandby is null ? await PreparedXa.CarryOutAsync(host.Access, cancellation) : [];
            var aside = AcceptsNewIds || ForStandby is not null ? [] : await numbered.SetAsideAsync(host.Access, cancellation);
            var settling = ForStandby is { } own
                ? server.SettleForStandbyAsync(own, cancellation)
                : server.SettleAsync(cancellation);
            var notes = RestoreFailedException.Of(await settling);
            await host.ShutDownAsync(cancellation);
            return [.. ended, .. notes, .. aside, .. otherWords];
        }
        catch (RestoreFailedException e) when (!isVisited && log.LastErrors(2) is [_, ..] errors)
        {
            var why = $"{e.Message}. MySQL's log says: {string.Join(" | ", errors)}{advice}";
            throw new RestoreFailedException(why, e)
            {
                Missing = e.Missing,
                IsPassing = e.IsPassing,
            };
        }
    }

    /// <summary>The size of the buffer pool: a share of the available memory, and no more than the data can fill.</summary>
    internal static long PoolFor(long available, long data, bool besideProduction)
    {
        var share = available / (besideProduction ? 8 : 2);
        var size = Math.Min(share, 2 * data);

        // mysqld would round it up.
        var unit = size > 1024 * MiB ? 1024 * MiB : 128 * MiB;
        return Math.Max(64 * MiB, size / unit * unit);
    }

    /// <summary>The restored data may have validate_password, so the password has characters of every kind.</summary>
    internal static MysqlAccount MakeAccount() => new(
        $"mysqlha_restore_{RandomNumberGenerator.GetHexString(8, lowercase: true)}",
        $"{RandomNumberGenerator.GetHexString(40)}-aZ0");

    /// <summary>Verifies after a step that the server has exactly the wanted transactions.</summary>
    private static async Task RequireAsync(
        ReplayServer server, Model.GtidSet wanted, string what, CancellationToken cancellation)
    {
        var held = RestoreFailedException.Of(await server.ExecutedAsync(cancellation));
        if (!held.Equals(wanted))
        {
            var missing = wanted.Minus(held);
            var surplus = held.Minus(wanted);
            var why = (missing.IsEmpty ? "" : $"; missing: {RestorePlanner.Shortened(missing)}")
                + (surplus.IsEmpty ? "" : $"; not expected: {RestorePlanner.Shortened(surplus)}");
            var sentence = $"{what} does not hold the expected transactions{why}";
            throw new RestoreFailedException(sentence) { Missing = missing };
        }
    }

    private static ImmutableSortedDictionary<string, string> SettingsOf(BaseCopy copy)
    {
        foreach (var (key, value) in copy.Settings)
        {
            if (!FileSettings.Contains(key) || value.AsSpan().ContainsAny("/\\\r\n\0"))
            {
                throw new RestoreRefusedException(
                    $"the base copy asks for the setting {Model.Quoted.Of($"{key} = {value}")}, which"
                    + " this version does not know; use the version of mysqlha that wrote it");
            }
        }

        return copy.Settings;
    }

    /// <summary>Returns what to advise if the replay fails; empty: the server is of the same series.</summary>
    private static string RequireVersion(RestorePlan plan, string mysqld, Version server)
    {
        var newest = plan.NewestServer;
        if (MysqlVersions.CompareSeries($"{newest}", $"{server}") > 0)
        {
            throw new RestoreRefusedException(
                $"the backup is of MySQL {newest}, and '{mysqld}' is {server}:"
                + " a server cannot use the data of a newer one; use a newer mysqld")
            {
                NeedsNewerServer = true,
            };
        }

        var series = newest.ToString(2);
        if (series == server.ToString(2))
        {
            return "";
        }

        return $". MySQL {server} may refuse statements of {series}:"
            + $" restore with MySQL {series} (--mysqld), and upgrade afterwards";
    }

    /// <summary>Reports at once, on the caller's thread, so that reports stay in order.</summary>
    private sealed class InlineProgress(Action<CopyProgress> report) : IProgress<CopyProgress>
    {
        public void Report(CopyProgress value) => report(value);
    }
}
