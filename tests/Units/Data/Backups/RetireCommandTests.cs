using MySqlHa.Backups;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Support;
using MySqlHa.Tests.Units.Backups.Following;
using Xunit;

namespace MySqlHa.Tests.Units.Backups;

/// <summary><c>backup retire</c> on a folder with a lost first primary and its successor.</summary>
[Collection(CommandLineRun.Collection)]
public sealed class RetireCommandTests : IAsyncLifetime
{
    private static readonly string Lost = new('a', 32);
    private static readonly string Successor = new('b', 32);
    private readonly TemporaryDirectory _home = new();
    private readonly BackupKeys _keys = new([BackupKey.Make()]);

    private string Folder => _home.File("backups");

    private List<string> Files => [.. Directory.EnumerateFiles(Folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)];

    public async ValueTask InitializeAsync()
    {
        _ = Directory.CreateDirectory(Folder);
        BackupKeyFile.Create(_home.File("key"), _keys);
        BackupKeyFile.Create(_home.File("other-key"), new BackupKeys([BackupKey.Make()]));
        var lost = new BackupVault(new FolderStorage(Folder), _keys, Lost);
        var log = new PrimaryLog();
        log.Add(1);
        foreach (var vault in new[] { lost, lost.Of(Successor) })
        {
            await PrimaryLog.WriteAsync(vault, log.Objects[0]);
            await new NoteBoard().PostAsync(vault, new ClusterNote(Lost, DateTimeOffset.UtcNow), default);
            _ = await MadeUpBackups.CopyAsync(vault, DateTimeOffset.UtcNow.AddDays(-10), GtidSet.Empty, parts: 2);
        }

        _ = await PrimaryTermLog.AppendAsync(lost, new PrimaryTerm(1, Successor) { Generation = 1 }, default);
        Files.ForEach(file => File.SetLastWriteTimeUtc(file, DateTime.UtcNow.AddDays(-10)));
    }

    public ValueTask DisposeAsync()
    {
        _home.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Only_the_moments_of_the_named_cluster_are_deleted()
    {
        var staying = Files.FindAll(file => !file.Contains($"{Lost}/log/", StringComparison.Ordinal))
            .FindAll(file => !file.Contains($"{Lost}/base/", StringComparison.Ordinal));

        var run = await RetireAsync("key", "--cluster LOST --keep-days 7 --yes");

        run.Expect(0);
        Assert.StartsWith("Deleted 4 objects", run.Output, StringComparison.Ordinal);
        Assert.Equal(staying, Files);
        Assert.Contains(staying, file => file.Contains($"{Lost}/turn/", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("key", "--cluster LOST --keep-days 7 --dry-run", 0, "4 objects with 1 MiB")]
    [InlineData("key", "--cluster LOST --keep-days 7 --dry-run --json", 0, "\"deleted\": false")]
    [InlineData("key", "--cluster LOST --keep-days 10 --yes", 4, "has moments within the retention time")]
    [InlineData("key", "--cluster LOST --keep-days 0 --yes", 2, "allowed: 1 to 3650")]
    [InlineData("key", "--cluster LOST --yes", 2, "--keep-days: is missing")]
    [InlineData("key", "--keep-days 7 --yes", 2, "--cluster: is missing")]
    [InlineData("key", "--cluster LOST --keep-days 7", 4, "pass --yes")]
    [InlineData("other-key", "--cluster LOST --keep-days 7 --yes", 4, "the key does not open")]
    public async Task Nothing_is_deleted_without_all_conditions(string key, string options, int exit, string said)
    {
        var before = Files;

        var run = await RetireAsync(key, options);

        run.Expect(exit);
        Assert.Contains(said, run.Output + run.Error, StringComparison.Ordinal);
        Assert.Equal(before, Files);
    }

    [Fact]
    public async Task Records_of_the_audit_stay_for_their_own_retention()
    {
        var vault = new BackupVault(new FolderStorage(Folder), _keys, Lost);
        var then = DateTimeOffset.UtcNow.AddDays(-10).ToUnixTimeMilliseconds();
        AuditObject expired = new("node", then - 2, then - 1, Days: 9), kept = new("node", then - 1, then, Days: 11);
        await Task.WhenAll(vault.WriteAsync(expired.Name, default, default), vault.WriteAsync(kept.Name, default, default));

        (await RetireAsync("key", "--cluster LOST --keep-days 7 --yes")).Expect(0);

        Assert.Equal([kept.Name], await vault.NamesAsync(AuditObject.Prefix, default));
    }

    [Fact]
    public async Task A_monthly_copy_stays()
    {
        var vault = new BackupVault(new FolderStorage(Folder), _keys, Lost);

        var lost = await LostBackups.FindAsync(vault, TimeSpan.FromDays(7), new KeepRule(Weeks: 0, Months: 2), default);
        await lost.DeleteAsync(default);

        Assert.Equal(1, lost.Objects);
        Assert.Equal(await BaseCopies.IdsAsync(vault, default), [Assert.Single(lost.KeptCopies)]);
    }

    [Fact]
    public async Task A_named_copy_stays_with_its_name()
    {
        var vault = new BackupVault(new FolderStorage(Folder), _keys, Lost);
        var id = Assert.Single(await BaseCopies.IdsAsync(vault, default));
        await vault.WriteAsync(Inventory.ObjectOf(id, new CopyName("last", null).Entry), default, default);

        (await RetireAsync("key", "--cluster LOST --keep-days 7 --yes")).Expect(0);

        Assert.Equal(id, (await new ArchiveReader(vault).PlanAsync(new RestorePoint.AtName("last"), default)).Copy.Id);
    }

    [Fact]
    public async Task Nothing_is_deleted_if_the_cluster_returns_before_the_confirmation()
    {
        var vault = new BackupVault(new FolderStorage(Folder), _keys, Lost);
        var lost = await LostBackups.FindAsync(vault, TimeSpan.FromDays(7), default, default);
        await vault.WriteAsync(ObjectNames.Log(9, 1), default, default);
        var before = Files;

        var refusal = await Assert.ThrowsAsync<RestoreRefusedException>(() => lost.DeleteAsync(default));

        Assert.Contains(ObjectNames.Log(9, 1), refusal.Message, StringComparison.Ordinal);
        Assert.Equal(before, Files);
    }

    private Task<CommandLineRun> RetireAsync(string key, string options) => CommandLineRun.OfAsync(
        ["backup", "retire", "--backups", Folder, "--key", _home.File(key), .. options.Split(' ').Select(w => w == "LOST" ? Lost : w)]);
}
