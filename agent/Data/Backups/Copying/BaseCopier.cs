using System.Collections.Immutable;
using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;

namespace MySqlHa.Backups;

/// <summary>
/// Makes a base copy of a running follower. mysqld clones its data into a scratch folder. A private server opens the clone once and reports
/// its transactions. Then the files are written to the backups, and the checksum of every page is verified. The manifest is written last.
/// </summary>
internal sealed class BaseCopier : IAsyncDisposable
{
    private static readonly TimeSpan ClearingTimeout = TimeSpan.FromSeconds(30);

    private readonly CopyOrder _order;
    private readonly BackupVault _vault;
    private readonly IProgress<CopyProgress> _progress;
    private readonly CopyScratch _scratch;
    private readonly DataCopying _copying;

    private BaseCopier(CopyOrder order, BackupVault vault, IProgress<CopyProgress> progress)
    {
        _order = order;
        _vault = vault;
        _progress = progress;
        _scratch = new CopyScratch(order);
        _copying = new DataCopying(order.Agent, order.Cloning);
    }

    /// <summary>
    /// Makes one copy. Only one may be made at a time on a node. Throws <see cref="CopyException"/>, <see cref="BackupStorageException"/>,
    /// <see cref="BackupConflictException"/> or, after a cancellation, <see cref="OperationCanceledException"/>. Then nothing is left on
    /// the disk, and nothing of the copy in the backups, if they can be reached.
    /// </summary>
    public static async Task<BaseCopy> RunAsync(
        CopyOrder order,
        BackupVault vault,
        IProgress<CopyProgress> progress,
        CancellationToken cancellation)
    {
        await ClearAsync(order, vault, cancellation);
        await using var copier = new BaseCopier(order, vault, progress);
        try
        {
            return await copier.RunAsync(cancellation);
        }
        finally
        {
            await copier.ClearAsync();
        }
    }

    /// <summary>
    /// Removes the remains of a copy whose agent was killed. Called when the agent starts, whether or not its mysqld runs.
    /// </summary>
    public static async Task ClearAsync(
        CopyOrder order, BackupVault vault, CancellationToken cancellation)
    {
        await using var copying = new DataCopying(order.Agent, order.Cloning);
        var scratch = new CopyScratch(order);
        if (scratch.IsInUse)
        {
            _ = await copying.ResetRateAsync();
            await scratch.ClearAsync(vault, copying, cancellation);
        }
    }

    public ValueTask DisposeAsync() => _copying.DisposeAsync();

    private async Task<BaseCopy> RunAsync(CancellationToken cancellation)
    {
        var begun = DateTimeOffset.UtcNow;
        var random = RandomNumberGenerator.GetHexString(8, lowercase: true);
        var copyId = FormattableString.Invariant($"{begun:yyyyMMdd'T'HHmmss'Z'}-{random}");
        var source = Value(await _copying.InspectAsync(cancellation), cancellation);
        RequireCopyable(source);
        _scratch.Begin(copyId);
        var room = new CopySpace(_order);
        room.Require();
        var rate = _order.RateFor(room.Data);

        _progress.Report(new CopyProgress(CopyStep.Clone, 0, room.Data));
        _ = await room.WithinAsync(
            ending => CloneAsync(rate, ending),
            done => _progress.Report(new CopyProgress(CopyStep.Clone, done, room.Data)),
            cancellation);

        var words = await _order.LackingStopWords(cancellation);
        _progress.Report(new CopyProgress(CopyStep.Open, 0, 0));
        var held = await room.WithinAsync(ending => OpenAsync(source, ending), null, cancellation);
        if (!held.Contains(_order.ArchivedFrom))
        {
            var lacking = _order.ArchivedFrom.Minus(held);
            throw WrongTransactions($"it lacks {lacking}, and so does the log");
        }

        await RequireAcknowledgedAsync(held, cancellation);
        var files = CopiedFiles.In(_scratch.Data, PageSizeOf(source));
        var pages = new PageCheck(PageSizeOf(source));
        var parts = await room.WithinAsync(
            ending => SendAsync(copyId, files, pages, rate, ending), null, cancellation);

        // An operator may have accepted a data loss meanwhile.
        await RequireAcknowledgedAsync(held, cancellation);
        var copy = new BaseCopy
        {
            Transactions = held,
            Begun = begun,
            Ended = DateTimeOffset.UtcNow,
            Node = _order.Node,
            Server = source.Version,
            Settings = source.Settings,
            Files = files.Files,
            Folders = files.EmptyFolders,
            PartLength = _order.PartLength,
            Parts = parts,
            PagesChecked = pages.Checked,
            NotChecked = [.. pages.NotChecked.Select(CopiedFiles.NameOf)],
            Format = BaseCopy.WithZstandard,
            DataSettings = source.DataSettings,
            Record = _order.Record,
            StopWords = words.IsEmpty ? null : words,
        };
        if (_order.Name is { } name)
        {
            // Before the manifest, so that no complete copy lacks its name.
            await StorageRetry.RunAsync(now => _vault.WriteAsync(Inventory.ObjectOf(copyId, name.Entry), default, now), cancellation);
        }

        await CopyManifests.WriteAsync(_vault, copyId, copy, cancellation);

        // The copy is complete without these entries, and the next survey adds them.
        await Inventory.ExpectAsync(_vault, copyId, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return copy;
    }

    private static int PageSizeOf(CopySource source) =>
        int.Parse(source.Settings["innodb_page_size"], CultureInfo.InvariantCulture);

    private CopyException WrongTransactions(string why) =>
        new(CopyProblem.WrongTransactions, $"the base copy of {_order.Node} was discarded: {why}");

    private async Task<Nothing> CloneAsync(int rate, CancellationToken cancellation)
    {
        var pace = Pace.Of(rate, _order.Strain);
        var outcome = await _copying.RunAsync(_scratch.Data, pace.NextLimit, cancellation);
        return Value(outcome, cancellation);
    }

    private void RequireCopyable(CopySource source)
    {
        var engines = ForeignData.OtherEngines(_order.Mysqld.DataDirectory).ToList();
        var unfit = source.Unfit;
        if (engines.Count > 0)
        {
            unfit = unfit.Add($"non-InnoDB tables: {ForeignData.Some(engines)}");
        }

        if (unfit.Length > 0)
        {
            var why = $"no base copy can be made of this data: it has {string.Join("; ", unfit)}";
            throw new CopyException(CopyProblem.Unfit, why);
        }
    }

    /// <summary>
    /// Starts a server on the copy once, because a copy is valid only if a server can open it. Returns all transactions of the copy.
    /// </summary>
    private async Task<GtidSet> OpenAsync(CopySource source, CancellationToken cancellation)
    {
        var options = new ScratchOptions
        {
            Command = _order.Mysqld.Command,
            DataDirectory = _scratch.Data,
            RunDirectory = _scratch.Run,
            // A start indexes the newest rows for full-text search.
            Settings = source.Settings.SetItems(source.DataSettings),
            Zone = _order.Mysqld.Zone,
        };
        try
        {
            var mysqld = await PrivateMysqld.StartAsync(options, cancellation);
            try
            {
                var socket = PrivateMysqld.SocketOf(options);
                var settled = await DataCopying.SettleAsync(socket, PrivateMysqld.User, cancellation);
                var held = Value(settled, cancellation);
                var exit = await PrivateMysqld.ShutDownAsync(mysqld, cancellation);
                if (exit.ExitCode != 0)
                {
                    throw new CopyException(
                        CopyProblem.Server,
                        $"the base copy of {_order.Node} was discarded, as it could not be closed:"
                        + $" {exit.Sentence}");
                }

                return held;
            }
            finally
            {
                mysqld.Kill();
                _ = await mysqld.Exited;
            }
        }
        catch (Exception e) when (e is SupervisionException or CopyException)
        {
            var broken = BrokenPage.FindIn(_scratch.Data, PageSizeOf(source), cancellation);
            if (broken is var (path, page))
            {
                // The server ended because of this page.
                throw BrokenPage.Refusal(_order.Node, path, page);
            }

            if (e is CopyException)
            {
                throw;
            }

            throw new CopyException(
                CopyProblem.Server,
                $"the base copy of {_order.Node} was discarded because no server can open it:"
                + $" {e.Message}",
                e);
        }
    }

    private async Task<ImmutableArray<string>> SendAsync(
        string copyId, CopiedFiles files, PageCheck pages, int rate, CancellationToken cancellation)
    {
        foreach (var file in files.Files.Where(f => PageCheck.HasPages(f.Path)))
        {
            pages.Begin(file.Path, CopiedFiles.HeadOf(Path.Combine(_scratch.Data, file.Path)));
        }

        var sender = new PartSender(_vault, copyId, _scratch.Data, files.Files, _order.PartLength)
        {
            Pace = Pace.Of(rate, _order.Strain),
            Inspect = (piece, bytes) =>
            {
                var path = piece.File.Path;
                if (PageCheck.HasPages(path) && pages.FirstBroken(path, piece.Offset, bytes) is { } page)
                {
                    throw BrokenPage.Refusal(_order.Node, path, page);
                }
            },
        };
        return await sender.SendAsync(_progress, cancellation);
    }

    private async Task RequireAcknowledgedAsync(GtidSet held, CancellationToken cancellation)
    {
        var begun = Stopwatch.GetTimestamp();
        var pause = TimeSpan.FromSeconds(Math.Min(1, _order.Timeout.TotalSeconds / 10));
        while (true)
        {
            var known = await _order.Acknowledged(cancellation);
            if (known?.Contains(held) == true)
            {
                return;
            }

            if (Stopwatch.GetElapsedTime(begun) >= _order.Timeout)
            {
                throw WrongTransactions(known is null
                    ? "no leader reported its transactions, so the copy may contain unacknowledged ones"
                    : $"it holds {held.Minus(known)}, which the leader does not have");
            }

            await Task.Delay(pause, cancellation);
        }
    }

    private T Value<T>(Outcome<T> outcome, CancellationToken cancellation)
    {
        if (outcome is Outcome<T>.Done done)
        {
            return done.Value;
        }

        // After a cancellation the outcome has no reason to report.
        cancellation.ThrowIfCancellationRequested();
        var why = outcome switch
        {
            Outcome<T>.Failed failed => failed.Sentence,
            Outcome<T>.Refused refused => refused.Refusal.Sentence,
            Outcome<T>.Unknown unknown => unknown.Sentence,
            Outcome<T>.Done => throw new UnreachableException(),
        };
        var sentence = $"no base copy was made of {_order.Node}; mysqld reported: {Quoted.Of(why)}";
        throw new CopyException(CopyProblem.Server, sentence);
    }

    private async Task ClearAsync()
    {
        using var timeout = new CancellationTokenSource(ClearingTimeout);
        try
        {
            await _scratch.ClearAsync(_vault, _copying, timeout.Token);
        }
        catch (Exception e) when (e is BackupStorageException or OperationCanceledException or IOException or UnauthorizedAccessException)
        {
            // The file that names the copy remains, so the next copy or the next start removes the rest. The original error is more
            // important.
        }
    }
}
