using System.Diagnostics;
using MySqlHa.Model;
using MySqlHa.Supervision;

namespace MySqlHa.Verification;

/// <summary>
/// Checks that this node's data files exist and that their pages are intact: again and again, and faster after a clone.
/// The server writes the files meanwhile, and a defect can cost a clone. So a bad page is only a suspect. It is damaged if the server must
/// have written it by now, if it stays the same in several readings, and if it still does while DDL is blocked.
/// </summary>
internal sealed class PageChecks(IVerifiedNode node, CheckLedger ledger)
{
    /// <summary>One step, after which the pass rests and notes its position.</summary>
    private const int ChunkBytes = 1 << 20;

    /// <summary>A page that was read in the middle of a write is different in a later reading.</summary>
    private const int Readings = 3;

    private static readonly TimeSpan BetweenReadings = TimeSpan.FromMilliseconds(200);

    private readonly CheckPace _pace = new(node.CheckShare, TimeProvider.System);
    private (long At, CancellationToken Life)? _ended;

    // A log sequence number at which no DDL ran. When it is flushed, all pages that were allocated before it have been written.
    private (long Lsn, CancellationToken Life) _quiet;

    /// <summary>Goes on with the pass, until it is complete or finds damage. Each start of mysqld makes one due.</summary>
    public async Task ContinueAsync(CancellationToken cancellation)
    {
        var afterClone = ledger.Record.Checks.ChecksClone;
        if (node.Self is not { Role: not MemberRole.None } self)
        {
            return;
        }

        var isSwitchedOff = node.CheckShare == 0 && !afterClone && self.Defect is null;
        if (isSwitchedOff || PassEndedLately())
        {
            return;
        }

        // A follower is cloned for what mysqld reported, even if no checksum shows it.
        var mayClear = self is { Role: MemberRole.Leader, Defect.Damaged: true }
            && ledger.Record.Pages is null;
        var pass = ledger.Record.Pages ?? new PagesPass(DateTimeOffset.UtcNow);
        await using var server = new DataFiles(node.Agent, node.Cloning, cancellation);
        var isUrgent = afterClone || node.CheckShare == 0;
        var pace = isUrgent ? new CheckPace(CheckPace.Urgent, TimeProvider.System) : _pace;
        var all = await server.ListAsync();
        var files =
            all.Where(f => string.CompareOrdinal(f, pass.File) >= 0).Order(StringComparer.Ordinal);
        var isSound = await CheckExistenceAsync(server);
        if (isSound)
        {
            isSound = await CheckPagesAsync(server, files, pass, pace, cancellation);
        }

        cancellation.ThrowIfCancellationRequested();
        ledger.Update(record => record with
        {
            Pages = null,
            Checks =
                record.Checks with { PagesAt = isSound ? pass.Began : null, ChecksClone = false },
        });
        _ended = (Stopwatch.GetTimestamp(), node.Life);
        var stillLeads = node.Self is { Role: MemberRole.Leader }
            && node.View is { Switchover: "" };
        if (isSound && mayClear && stillLeads)
        {
            node.ReportDamageGone();
        }
    }

    /// <summary>Checks at once that all files exist, and the pages of one of them.</summary>
    /// <param name="file">Null: none.</param>
    public async Task CheckAsync(string? file, CancellationToken cancellation)
    {
        await using var server = new DataFiles(node.Agent, node.Cloning, cancellation);
        var pace = new CheckPace(CheckPace.Urgent, TimeProvider.System);
        var allExist = await CheckExistenceAsync(server);
        if (allExist)
        {
            var all = await server.ListAsync();
            _ = await CheckPagesAsync(server, all.Where(f => f == file), null, pace, cancellation);
        }
    }

    private bool PassEndedLately() =>
        _ended is { } ended
        && ended.Life == node.Life
        && Stopwatch.GetElapsedTime(ended.At) < Verifier.BetweenPasses;

    private bool IsMissing(string file) => !File.Exists(Path.Combine(node.MysqldDirectory, file));

    /// <summary>Reports a missing file as a defect. Returns whether all files exist.</summary>
    private async Task<bool> CheckExistenceAsync(DataFiles server)
    {
        // mysqld does not start without its other files, and settings may put them elsewhere.
        var all = await server.ListAsync();
        foreach (var file in all.Where(f => f.EndsWith(".ibd", StringComparison.Ordinal) && IsMissing(f)))
        {
            if (await server.ConfirmAsync(file, () => IsMissing(file)))
            {
                node.ReportDefect(DataDefect.OfFile(file, $"the file {file} is missing"));
                return false;
            }
        }

        return true;
    }

    /// <summary>Reports a damaged page as a defect. Returns whether all pages are intact.</summary>
    /// <param name="pass">Null: no position is kept.</param>
    private async Task<bool> CheckPagesAsync(
        DataFiles server,
        IEnumerable<string> files,
        PagesPass? pass,
        CheckPace pace,
        CancellationToken cancellation)
    {
        var size = await server.PageSizeAsync();
        var buffer = new byte[ChunkBytes];
        var strain = new ClientStrain(() => node.View, TimeProvider.System);
        foreach (var name in files)
        {
            var work = Stopwatch.StartNew();
            using var file = Open(name, size);
            if (file is null)
            {
                continue;
            }

            var first = name == pass?.File ? pass.Page : 0;
            for (var page = first; file.IsCheckable && page < file.Pages; page += ChunkBytes / size)
            {
                var suspects = file.Check(page, buffer);
                var needed = pass is null ? 0 : CheckSchedule.NeededShare(node, pass.Began, strain);
                var rest = pace.After(work.Elapsed, needed);
                foreach (var suspect in suspects.DistinctBy(s => s.UsedSince ?? -s.Number))
                {
                    if (await IsDamagedAsync(server, name, size, suspect, cancellation))
                    {
                        var what = $"page {suspect.Number} of {name} {suspect.Problem}";
                        node.ReportDefect(DataDefect.OfFile(name, what));
                        return false;
                    }
                }

                await Task.Delay(rest, cancellation);
                if (pass is not null)
                {
                    var position = pass with { File = name, Page = page };
                    ledger.Update(record => record with { Pages = position });
                }

                work.Restart();
            }
        }

        return true;
    }

    private async Task<bool> IsDamagedAsync(
        DataFiles server,
        string name,
        int size,
        SuspectPage suspect,
        CancellationToken cancellation)
    {
        if (suspect.UsedSince is { } allocated && !await IsFlushedAsync(server, allocated))
        {
            return false; // a later pass decides
        }

        for (var reading = 0; reading < Readings; reading++)
        {
            if (!IsUnchanged())
            {
                return false;
            }

            await Task.Delay(BetweenReadings, cancellation);
        }

        return await server.ConfirmAsync(name, IsUnchanged);

        bool IsUnchanged()
        {
            using var file = Open(name, size);
            return file?.Check(suspect.Number, new byte[size]) is [var again] && again == suspect;
        }
    }

    private async Task<bool> IsFlushedAsync(DataFiles server, long allocated)
    {
        if ((await server.LogPositionAsync()).Flushed < allocated)
        {
            return false;
        }

        if (_quiet.Life != node.Life || _quiet.Lsn < allocated)
        {
            var position = await server.WithoutDdlAsync(server.LogPositionAsync);
            _quiet = (position.Current, node.Life);
        }

        return (await server.LogPositionAsync()).Flushed >= _quiet.Lsn;
    }

    /// <summary>Null: the table was dropped or renamed since the files were listed.</summary>
    private PageFile? Open(string name, int size)
    {
        try
        {
            return new PageFile(node.MysqldDirectory, name, size);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }
}
