using MySqlHa.Backups;
using MySqlHa.Model;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Backups.Following;

public sealed class PrimarySearchTests : IAsyncDisposable
{
    private const string First = "aaaaaaaa000000000000000000000001";
    private const string Second = "bbbbbbbb000000000000000000000002";
    private readonly TemporaryDirectory _directory = new();
    private readonly BackupKeys _keys = new([BackupKey.Make()]);
    private readonly BackupSettings _settings;
    private readonly IBackupStorage _storage;

    public PrimarySearchTests()
    {
        var place = Directory.CreateDirectory(_directory.File("backups")).FullName;
        _settings = new BackupSettings(BackupAddress.Parse(place), _directory.File("backup.key"));
        _storage = _settings.Open();
        BackupKeyFile.Create(_settings.Key, _keys);
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        await _storage.DisposeAsync();
        _directory.Dispose();
    }

    [Theory]
    [InlineData("auto", "8.4.7")]
    [InlineData("AAAAAAAA", "8.4.2")]
    [InlineData(First, "9.7.0")]
    public async Task The_only_cluster_is_found(string wanted, string server)
    {
        _ = await ArchiveAsync(First);

        Assert.Equal(First, await PrimarySearch.RootAsync(_settings, wanted, server, Token));
    }

    [Fact]
    public async Task A_promoted_standby_leads_to_the_first_primary_and_its_own_version_counts()
    {
        var root = await ArchiveAsync(First);
        var promoted = await ArchiveAsync(Second, "9.7.0");
        await new NoteBoard().PostAsync(promoted, new ClusterNote(First, DateTimeOffset.UnixEpoch), Token);
        _ = await PrimaryTermLog.AppendAsync(root, new PrimaryTerm(1, Second) { Generation = 1 }, Token);

        Assert.Equal(First, await PrimarySearch.RootAsync(_settings, "auto", "9.7.0", Token));
        Assert.Equal(First, await PrimarySearch.RootAsync(_settings, Second, "9.7.0", Token));
        Assert.Equal(Second, await PrimarySearch.PrimaryOfAsync(root, Token));
        await AssertRefusedAsync("the primary has MySQL 9.7.0, and this standby the older 8.4.7");
    }

    [Fact]
    public async Task A_place_without_the_cluster_is_refused()
    {
        await AssertRefusedAsync("has no backups of a cluster");

        _ = await ArchiveAsync($"deeper/{First}");
        await AssertRefusedAsync("has no backups of a cluster");

        _ = await ArchiveAsync(First);
        await AssertRefusedAsync("has no backups of the cluster", Second);
    }

    [Fact]
    public async Task One_of_several_clusters_has_to_be_named()
    {
        _ = await ArchiveAsync(First);
        _ = await ArchiveAsync(Second);

        await AssertRefusedAsync($"name one of them: {First}, {Second}");
        Assert.Equal(Second, await PrimarySearch.RootAsync(_settings, Second[..8], "8.4.7", Token));
    }

    [Fact]
    public async Task A_missing_or_wrong_key_is_refused()
    {
        var root = await ArchiveAsync(First);
        File.Delete(_settings.Key);
        await AssertRefusedAsync("the primary's backups cannot be read");

        BackupKeyFile.Create(_settings.Key, new BackupKeys([BackupKey.Make()]));
        await AssertRefusedAsync("give the standby the primary's backup key");

        _ = await PrimaryTermLog.AppendAsync(root, new PrimaryTerm(1, First), Token);
        await AssertRefusedAsync("give the standby the primary's backup key");
    }

    private async Task AssertRefusedAsync(string why, string wanted = PrimarySearch.Auto)
    {
        var refusal = await Assert.ThrowsAsync<RestoreRefusedException>(() => PrimarySearch.RootAsync(_settings, wanted, "8.4.7", Token));
        Assert.Contains(why, refusal.Message, StringComparison.Ordinal);
    }

    private async Task<BackupVault> ArchiveAsync(string cluster, string server = "8.4.7")
    {
        var vault = new BackupVault(_storage, _keys, cluster);
        var log = new PrimaryLog();
        log.Add();
        await PrimaryLog.WriteAsync(vault, new LogObject(log.Objects[0].Head with { Server = server }, []));
        return vault;
    }
}
