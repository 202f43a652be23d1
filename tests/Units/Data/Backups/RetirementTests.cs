using MySqlHa.Backups;
using MySqlHa.Tests.Fixtures.Backups;
using Xunit;
using static MySqlHa.Tests.Fixtures.Backups.HourlyArchive;

namespace MySqlHa.Tests.Units.Backups;

public sealed class RetirementTests
{
    private static readonly DateTimeOffset Now = new(2026, 6, 30, 0, 0, 0, TimeSpan.Zero);
    private readonly MemoryStorage _storage = MemoryStorage.Make();
    private readonly BackupVault _vault;

    public RetirementTests() => _vault = new BackupVault(_storage, new BackupKeys([BackupKey.Make()]), "c");

    private ArchiveReader Reader => new(_vault);

    [Theory]
    [InlineData(20, 7, 11, 12 * 24)]
    [InlineData(9, 7, 0, 24)]
    [InlineData(8, 7, 0, 0)]
    [InlineData(3, 7, 0, 0)]
    [InlineData(0, 7, 0, 0)]
    public async Task Only_objects_that_the_retention_period_does_not_need_are_deleted(int days, int keep, int copies, int logs)
    {
        _ = await ArchiveAsync(days);
        Assert.Equal((copies, logs), await Retirement.RunAsync(Reader, TimeSpan.FromDays(keep), default, Now, CancellationToken.None));
        Assert.Equal((0, 0), await Retirement.RunAsync(Reader, TimeSpan.FromDays(keep), default, Now, CancellationToken.None));
        Assert.Equal(((days - copies) * 3) + (days * 24) - logs, _storage.Objects.Count);
        // The remainder has no gap: the oldest copy holds every transaction before the first log object.
        var left = (await Reader.KnownAsync(default)).Copies;
        Assert.True(days == 0 || left[0].Copy.Transactions.Contains((await ArchiveEnd.BeganWithAsync(_vault, CancellationToken.None))!));
        Assert.True(days <= keep + 1 || left[0].Copy.Ended <= Now.AddDays(-keep));
    }

    [Theory]
    [InlineData(3, 0, "0608 0615")]
    [InlineData(0, 1, "0501 0601")]
    [InlineData(2, 12, "0422 0501 0601 0615")]
    public async Task A_rule_keeps_the_first_copies_of_weeks_and_months_and_each_can_be_restored(int weeks, int months, string kept)
    {
        _ = await ArchiveAsync(days: 70);
        var (keep, rule) = (TimeSpan.FromDays(7), new KeepRule(weeks, months));
        for (var ago = 60; ago >= 0; ago--)
        {
            _ = await Retirement.RunAsync(Reader, keep, rule, Now.AddDays(-ago), default);
        }

        var left = (await Reader.KnownAsync(default)).Copies;
        Assert.Equal(kept, string.Join(' ', left.SkipLast(9).Select(c => c.Id[4..8])));
        Assert.Equal(Now.AddDays(-8), Assert.Single((await ArchiveSurvey.TakeAsync(Reader, null, default)).Periods()).From);
        foreach (var (id, copy, _) in left)
        {
            var plan = await new ArchiveReader(_vault).PlanAsync(RestorePoint.Parse(id, before: false, out _)!, default);
            Assert.Equal((id, copy.Transactions, 0), (plan.Copy.Id, plan.Transactions, plan.Log.Length));
        }
    }

    [Fact]
    public async Task Costs_are_computed_from_the_stored_size_and_the_last_days_writes()
    {
        Assert.Equal(230 + 1296, StoredObjects.MonthlyCents(100L << 30, 86_400));
        _ = await ArchiveAsync(days: 20);
        var written = DateTimeOffset.UnixEpoch;
        Assert.Equal(8, (await StoredObjects.CountAsync(_vault, onAws: true, written.AddHours(23), default)).MonthlyCents);
        Assert.Equal(0, (await StoredObjects.CountAsync(_vault, onAws: true, written.AddHours(25), default)).MonthlyCents);
        Assert.Null((await StoredObjects.CountAsync(_vault, onAws: false, written, default)).MonthlyCents);
    }

    [Fact]
    public async Task Nothing_is_deleted_if_the_copy_that_stays_has_disappeared_since_the_survey()
    {
        _ = await ArchiveAsync(days: 20);
        var reader = Reader;
        var survey = await ArchiveSurvey.TakeAsync(reader, null, default);
        await _vault.DeleteAsync(ObjectNames.Manifest(survey.Usable[11].Id), default);

        Assert.Equal((0, 0), await Retirement.RunAsync(reader, TimeSpan.FromDays(7), default, Now, default));
        Assert.Equal((10, 11 * 24), await Retirement.RunAsync(Reader, TimeSpan.FromDays(7), default, Now, default));
    }

    [Fact]
    public async Task A_clock_that_is_ahead_deletes_nothing_that_is_needed()
    {
        _ = await ArchiveAsync(days: 20);
        Assert.Equal((11, 12 * 24), await Retirement.RunAsync(Reader, TimeSpan.FromDays(7), default, Now.AddDays(30), default));
    }

    [Fact]
    public async Task A_failed_applier_ends_a_period_until_the_next_copy_and_is_forgotten_with_the_copies_before_it()
    {
        _ = await ArchiveAsync(days: 5);
        await ApplierStop.WriteAsync(_vault, UpTo(30), default);
        var survey = await ArchiveSurvey.TakeAsync(Reader, null, default);
        Assert.Equal([(Now.AddDays(-4), Now.AddHours(-90)), (Now.AddDays(-3), Now)], survey.Periods().Select(p => (p.From, p.Until)));
        Assert.Contains("could not apply", Assert.Single(survey.Faults), StringComparison.Ordinal);
        Assert.False(survey.NeedsCopy);

        _ = await Retirement.RunAsync(Reader, TimeSpan.FromDays(1), default, Now, default);
        await (await ArchiveSurvey.TakeAsync(Reader, null, default)).RecordAsync(default);
        Assert.Empty(await ApplierStop.AllAsync(_vault, default));

        await _vault.DeleteAsync(ObjectNames.Manifest(survey.Usable[^1].Id), default);
        await ApplierStop.WriteAsync(_vault, UpTo(100), default);
        Assert.True((await ArchiveSurvey.TakeAsync(Reader, null, default)).NeedsCopy);
    }

    [Fact]
    public void A_copy_from_the_future_is_not_the_newest_one()
    {
        string[] ids = ["20260629T000000Z-1", "20260630T000200Z-2", "20260730T000000Z-3"];
        Assert.Equal(Now.AddMinutes(2), BaseCopies.NewestOf(ids, Now));
        Assert.Equal(Now.AddDays(30), BaseCopies.NewestOf(ids, Now.AddDays(31)));
        Assert.Null(BaseCopies.NewestOf(ids, Now.AddDays(-9)));
    }

    private Task<List<string>> ArchiveAsync(int days) => WriteAsync(_vault, days, Now);
}
