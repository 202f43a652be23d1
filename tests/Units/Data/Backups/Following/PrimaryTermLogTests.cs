using MySqlHa.Backups;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Backups.Following;

public sealed class PrimaryTermLogTests
{
    private static readonly BackupKeys Keys = new([BackupKey.Make()]);
    private readonly MemoryStorage _storage = MemoryStorage.Make();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private BackupVault Root => new(_storage, Keys, "root");

    [Fact]
    public async Task A_cluster_without_a_standby_needs_one_request_for_a_check_and_writes_nothing()
    {
        var first = await PrimaryTermLog.NewestAsync(Root, null, Token);

        Assert.Equal((0L, "root"), (first.Number, first.Primary));
        Assert.Same(first, await PrimaryTermLog.NewestAsync(Root, first, Token));
        Assert.Equal(2, _storage.Calls);
        Assert.Empty(_storage.Objects);
    }

    [Fact]
    public async Task All_clusters_that_race_for_a_turn_learn_the_same_winner()
    {
        using var directory = new TemporaryDirectory();
        await using var folder = BackupAddress.Parse(directory.Path).Open();
        var root = new BackupVault(folder, Keys, "root");
        string[] clusters = ["a", "b", "c", "d"];
        foreach (var number in Enumerable.Range(1, 11))
        {
            var answers = await Task.WhenAll(
                clusters.Select(id => Task.Run(() => PrimaryTermLog.AppendAsync(root, new PrimaryTerm(number, id), Token), Token)));

            var newest = await PrimaryTermLog.NewestAsync(root, PrimaryTerm.First("root"), Token);
            Assert.Equal(number, newest.Number);
            Assert.All(answers, answer => Assert.Equal(newest.Primary, answer.Primary));
        }
    }

    [Fact]
    public async Task A_turn_whose_answer_was_lost_stays_with_its_writer()
    {
        _storage.LostAnswers = 1;
        _ = await Assert.ThrowsAsync<BackupStorageException>(() => PrimaryTermLog.AppendAsync(Root, new PrimaryTerm(1, "a"), Token));

        var rival = await PrimaryTermLog.AppendAsync(Root, new PrimaryTerm(1, "b"), Token);
        var repeated = await PrimaryTermLog.AppendAsync(Root, new PrimaryTerm(1, "a"), Token);

        Assert.Equal("a", rival.Primary);
        Assert.Equal("a", repeated.Primary);
        Assert.Equal(Keys.First.Id, repeated.Key);
    }

    [Fact]
    public async Task An_unreadable_turn_is_neither_ignored_nor_won()
    {
        await Root.WriteAsync(ObjectNames.Turn(1), "{"u8.ToArray(), Token);

        _ = await Assert.ThrowsAsync<BackupDamagedException>(() => PrimaryTermLog.NewestAsync(Root, PrimaryTerm.First("root"), Token));
        _ = await Assert.ThrowsAsync<BackupDamagedException>(() => PrimaryTermLog.AppendAsync(Root, new PrimaryTerm(1, "a"), Token));
    }
}
