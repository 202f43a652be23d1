using MySqlHa.Backups;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Backups;
using Xunit;

namespace MySqlHa.Tests.Units.Backups;

/// <summary>The number of requests does not grow with the archive.</summary>
public sealed class LongArchiveTests
{
    private const int Day = LongArchive.Day;

    /// <summary>The commands add up to eight requests to find the cluster and to estimate the time.</summary>
    private const int Allowed = 192;

    [Theory]
    [InlineData(7)]
    [InlineData(30)]
    public async Task A_list_a_plan_and_a_refusal_take_fewer_than_200_requests(int days)
    {
        await using var archive = await LongArchive.MakeAsync(days);
        var end = days * Day;
        var survey = await CountedAsync(archive, reader => ArchiveSurvey.TakeAsync(reader, null, default));
        Assert.Equal(
            (LongArchive.At(0).Committed, LongArchive.At(end).Committed), Assert.Single(survey.Periods().Select(p => (p.From, p.Until))));
        foreach (var second in (int[])[Day + 41, (end / 5) + 7, end - 11])
        {
            var one = LongArchive.At(second);
            RestorePoint[] points =
            [
                new RestorePoint.AtTime(one.Committed), new RestorePoint.AtTransaction(one.Source, second + 1, Before: true),
                new RestorePoint.AtSet(LongArchive.UpTo(second)),
            ];
            foreach (var point in points)
            {
                var plan = await CountedAsync(archive, reader => reader.PlanAsync(point, default));
                Assert.Equal((LongArchive.UpTo(second), second % Day, one), (plan.Transactions, plan.LogObjects, plan.Last));
            }
        }

        foreach (var text in (string[])["2027-01-01T00:00Z", "2025-01-01T00:00Z", LongArchive.At(end + 5).Gtid])
        {
            _ = await CountedAsync(archive, reader =>
                Assert.ThrowsAsync<RestoreRefusedException>(() =>
                    reader.PlanAsync(RestorePoint.Parse(text, before: false, out _)!, default)));
        }

        var stranger = new ArchiveReader(new BackupVault(archive, new BackupKeys([BackupKey.Make()]), LongArchive.Cluster));
        var refused = await CountedAsync(
            archive, _ => Assert.ThrowsAsync<RestoreRefusedException>(() => stranger.PlanAsync(new RestorePoint.Latest(), default)));
        Assert.Contains("not in the key file", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restore_fetches_each_object_once()
    {
        await using var archive = await LongArchive.MakeAsync(7);
        var reader = new ArchiveReader(archive.Vault);
        var plan = await reader.PlanAsync(new RestorePoint.AtSet(LongArchive.UpTo(Day + 3000)), default);

        Assert.Equal(3000, await reader.LogOfAsync(plan, default).CountAsync());
        Assert.Equal(1, archive.Reads.Values.Max());
        Assert.InRange(archive.Reads.Count, 3000, 3050);
    }

    [Fact]
    public async Task Find_reads_only_around_its_transactions_and_the_later_DDL()
    {
        await using var archive = await LongArchive.MakeAsync(7);
        var found = await CountedAsync(archive, async reader => await new ArchivedTransactions(reader, Assert.Fail)
            .BetweenAsync(LongArchive.At(Day).Committed, LongArchive.At(Day + 59).Committed, default).ToListAsync());
        Assert.Equal(Enumerable.Range(Day, 60).Select(second => LongArchive.At(second)), found.Select(f => f.Transaction));

        var later = LongArchive.UpTo(7 * Day).Minus(LongArchive.UpTo(Day));
        Assert.Empty(await CountedAsync(archive, reader => new ArchivedTransactions(reader, Assert.Fail).DdlAsync(later, default)));
    }

    [Fact]
    public async Task A_list_knows_the_old_holes_that_a_survey_has_found()
    {
        await using var archive = await LongArchive.MakeAsync(7);
        archive.Deleted.UnionWith(Enumerable.Range(5000, 2500).Select(second => (long)second));
        await (await ArchiveSurvey.TakeAsync(new ArchiveReader(archive.Vault), null, default)).RecordAsync(default);

        var listed = await CountedAsync(archive, reader => ArchiveSurvey.TakeAsync(reader, null, default));

        Assert.Equal([LongArchive.At(4999).Committed, LongArchive.At(7 * Day).Committed], listed.Periods().Select(p => p.Until));
        Assert.Equal((false, false), (listed.IsComplete, listed.NeedsCopy));
        var shown = listed.StatusAt(DateTimeOffset.UnixEpoch);
        Assert.Equal(listed.Periods(), shown.Periods);
        Assert.Equal((true, RestorableStatus.Most, listed.Usable[^1].Id), (shown.IsOpen, shown.Copies.Count, shown.Copies[^1].Id));
    }

    [Fact]
    public void Surveys_read_each_object_once_a_week() => Assert.All(Enumerable.Range(1, 50), number => Assert.Single(
        Enumerable.Range(0, 7 * 24), hour => BackupSurveying.IsAudited(ObjectNames.Log(1, number), 999 + (hour * 60), 1059 + (hour * 60))));

    private static async Task<T> CountedAsync<T>(LongArchive archive, Func<ArchiveReader, Task<T>> ask)
    {
        var before = archive.Requests;
        var answer = await ask(new ArchiveReader(archive.Vault) { RequestLimit = ArchiveReader.Quick });
        Assert.InRange(archive.Requests - before, 1, Allowed);
        return answer;
    }
}
