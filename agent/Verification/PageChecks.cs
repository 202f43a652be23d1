using System.Diagnostics;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;

namespace MySqlHa.Verification;

/// <summary>Checks that this node's data files exist and that their pages are intact: again and again, and faster after a clone.</summary>
internal sealed class PageChecks(IVerifiedNode node, CheckLedger ledger)
{
    private const int ChunkBytes = 1 << 20;
    private const int Readings = 3;
    private static readonly TimeSpan BetweenReadings = TimeSpan.FromMilliseconds(200);

    private readonly CheckPace _pace = new(node.CheckShare, TimeProvider.System);
    private (long At, CancellationToken Life)? _ended;

    // A log sequence number at which no DDL ran. When it is flushed, all pages that were allocated before it have been written.
    private (long Lsn, CancellationToken Life) _quiet;

    /// <summary>Goes on with the pass, until it is complete or finds damage. Each start of mysqld makes one due.</summary>
    public async Task ContinueAsync(CancellationToken life)
    {
        var afterClone = ledger.Record.Checks.ChecksClone;
        if (node.Self is not { Role: not MemberRole.None } self || (node.CheckShare == 0 && !afterClone && self.Defect is null)
            || (_ended is { } ended && ended.Life == node.Life && Stopwatch.GetElapsedTime(ended.At) < Verifier.BetweenPasses))
        {
            return;
        }

        // A follower is cloned for what mysqld reported, even if no checksum shows it.
        var mayClear = self is { Role: MemberRole.Leader, Defect.Damaged: true } && ledger.Record.Pages is null;
        var pass = ledger.Record.Pages ?? new PagesPass(DateTimeOffset.UtcNow);
        await using var server = new DataFiles(node.Agent, node.Cloning, life);
        var pace = afterClone || node.CheckShare == 0 ? new CheckPace(CheckPace.Urgent, TimeProvider.System) : _pace;
        var files = (await server.ListAsync()).Where(f => string.CompareOrdinal(f, pass.File) >= 0).Order(StringComparer.Ordinal);
        var isSound = await AllExistAsync(server) && await AreIntactAsync(server, files, pass, pace, life);
        life.ThrowIfCancellationRequested();
        ledger.Update(record => record with
        {
            Pages = null,
            Checks = record.Checks with { PagesAt = isSound ? pass.Began : null, ChecksClone = false },
        });
        _ended = (Stopwatch.GetTimestamp(), node.Life);
        if (isSound && mayClear && node.Self is { Role: MemberRole.Leader } && node.View is { Switchover: "" })
        {
            node.ReportDamageGone();
        }
    }

    /// <summary>Checks at once that all files exist, and the pages of one of them.</summary>
    /// <param name="file">Null: none.</param>
    public async Task CheckAsync(string? file, CancellationToken life)
    {
        await using var server = new DataFiles(node.Agent, node.Cloning, life);
        var pace = new CheckPace(CheckPace.Urgent, TimeProvider.System);
        _ = await AllExistAsync(server) && await AreIntactAsync(server, (await server.ListAsync()).Where(f => f == file), null, pace, life);
    }

    private async Task<bool> AllExistAsync(DataFiles server)
    {
        // mysqld does not start without its other files, and settings may put them elsewhere.
        async Task<string?> MissingAsync() => (await server.ListAsync())
            .FirstOrDefault(f => f.EndsWith(".ibd", StringComparison.Ordinal) && !File.Exists(Path.Combine(node.MysqldDirectory, f)));
        if (await MissingAsync() is null || await server.WithoutDdlAsync(MissingAsync) is not { } file)
        {
            return true;
        }

        node.ReportDefect(DataDefect.OfFile(file, $"the file {file} is missing"));
        return false;
    }

    /// <param name="pass">Null: no position is kept.</param>
    private async Task<bool> AreIntactAsync(
        DataFiles server, IEnumerable<string> files, PagesPass? pass, CheckPace pace, CancellationToken life)
    {
        var (size, buffer) = (await server.PageSizeAsync(), new byte[ChunkBytes]);
        foreach (var name in files)
        {
            var work = Stopwatch.StartNew();
            using var file = Open(name, size);
            for (var page = name == pass?.File ? pass.Page : 0; file is { IsCheckable: true }
                && page < file.Pages; page += ChunkBytes / size)
            {
                var suspects = file.Check(page, buffer);
                var rest = pace.After(work.Elapsed);
                foreach (var suspect in suspects.DistinctBy(s => s.UsedSince ?? -s.Number))
                {
                    if (await IsDamagedAsync(server, name, size, suspect, life))
                    {
                        node.ReportDefect(DataDefect.OfFile(name, $"page {suspect.Number} of {name} {suspect.Problem}"));
                        return false;
                    }
                }

                await Task.Delay(rest, life);
                ledger.Update(record => pass is null ? record : record with { Pages = pass with { File = name, Page = page } });
                work.Restart();
            }
        }

        return true;
    }

    private async Task<bool> IsDamagedAsync(DataFiles server, string name, int size, SuspectPage suspect, CancellationToken life)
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

            await Task.Delay(BetweenReadings, life);
        }

        return await server.WithoutDdlAsync(async () => (await server.ListAsync()).Contains(name) && IsUnchanged());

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
            _quiet = ((await server.WithoutDdlAsync(server.LogPositionAsync)).Current, node.Life);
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
