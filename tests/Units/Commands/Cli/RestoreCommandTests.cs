using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Cli;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Cli;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

/// <summary>The checks of 'mysqlha restore' before it reads or writes anything, and how it selects the cluster.</summary>
[Collection(CommandLineRun.Collection)]
public sealed class RestoreCommandTests : IDisposable
{
    private readonly string _home = Directory.CreateTempSubdirectory("ha-restore").FullName;
    private readonly BackupKeys _keys = new([BackupKey.Make()]);

    public RestoreCommandTests() => BackupKeyFile.Create(Key, _keys);

    private string Key => Path.Combine(_home, "key");

    private string Store => Directory.CreateDirectory(Path.Combine(_home, "store")).FullName;

    public void Dispose() => Directory.Delete(_home, recursive: true);

    [Theory]
    [InlineData("--to", "14:00", "--to: '14:00' is not a restore point; allowed: latest")]
    [InlineData("--to", "2026-03-01T14:00", "lacks its offset from UTC, or Z")]
    [InlineData("--endpoint", "ftp://x", "--endpoint: 'ftp://x' is not allowed; allowed: an http or https address")]
    [InlineData("--region", "eu central", "--region: 'eu central' is not allowed")]
    [InlineData("--credentials", "/nowhere/file", "--credentials: '/nowhere/file' does not exist")]
    [InlineData("--mysqld", "/nowhere/mysqld", "--mysqld: '/nowhere/mysqld' does not exist")]
    [InlineData("--backups", "ftp://x", "--backups: 'ftp://x' has an unsupported scheme; allowed: s3://BUCKET/PREFIX")]
    public async Task An_invalid_value_is_reported_with_the_allowed_values(string option, string value, string why)
    {
        string[] from = option == "--backups" ? [] : ["--backups", "s3://backups/mysql"];
        var run = await CommandLineRun.OfAsync(["restore", .. from, "--key", Key, "--dry-run", option, value]);
        Assert.Equal(ExitCodes.Usage, run.Code);
        Assert.Contains(why, run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Dependencies_between_options_are_checked()
    {
        Assert.Contains("--data: is missing", (await RunAsync()).Error, StringComparison.Ordinal);
        Assert.Contains("is not a transaction", (await RunAsync("--dry-run", "--before")).Error, StringComparison.Ordinal);
        var bucketOnly = await RunAsync("--dry-run", "--region", "eu-central-1");
        Assert.Contains(
            "--region: 'eu-central-1' applies only to a bucket, but --backups is a folder", bucketOnly.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_non_empty_directory_is_refused_before_the_backups_are_read()
    {
        var run = await RunAsync("--data", _home, "--mysqld", Key);
        Assert.Equal(ExitCodes.Refused, run.Code);
        Assert.Contains($"'{_home}' is not empty, and is left as it is", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_cluster_must_be_named_only_if_there_are_several()
    {
        Assert.Contains("there are no backups in", (await RunAsync("--dry-run")).Error, StringComparison.Ordinal);
        await WriteAsync("ab");
        Assert.Contains("there is no base copy", (await RunAsync("--dry-run")).Error, StringComparison.Ordinal);
        await WriteAsync("ab01");
        await WriteAsync("abc");
        var several = await RunAsync("--dry-run");
        Assert.Equal(ExitCodes.Refused, several.Code);
        Assert.Contains("name one with --cluster: ab, ab01, abc", several.Error, StringComparison.Ordinal);
        Assert.Contains("there is no base copy", (await RunAsync("--dry-run", "--cluster", "ab01")).Error, StringComparison.Ordinal);
        Assert.Contains("'zz' has no backups", (await RunAsync("--dry-run", "--cluster", "zz")).Error, StringComparison.Ordinal);
        var inside = await CommandLineRun.OfAsync("restore", "--backups", Path.Combine(Store, "ab"), "--key", Key, "--dry-run");
        Assert.Contains("there is no base copy", inside.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Among_a_primary_and_its_standbys_the_current_primary_is_chosen()
    {
        await WriteAsync("aa");
        await WriteAsync("bb");
        await using var storage = new FolderStorage(Store);
        var root = new BackupVault(storage, _keys, "aa");
        await new NoteBoard().PostAsync(root.Of("bb"), new ClusterNote("aa", DateTimeOffset.UnixEpoch), CancellationToken.None);
        Assert.Contains("current primary, cluster aa", (await RunAsync("--dry-run")).Error, StringComparison.Ordinal);

        _ = await PrimaryTermLog.AppendAsync(root, new PrimaryTerm(1, "bb") { Generation = 1 }, CancellationToken.None);
        var promoted = await RunAsync("--dry-run");
        Assert.Contains("current primary, cluster bb", promoted.Error, StringComparison.Ordinal);
        Assert.Contains("there is no base copy", promoted.Error, StringComparison.Ordinal);

        await WriteAsync("cc");
        Assert.Contains("name one with --cluster", (await RunAsync("--dry-run")).Error, StringComparison.Ordinal);
    }

    private Task<CommandLineRun> RunAsync(params string[] options) =>
        CommandLineRun.OfAsync(["restore", "--backups", Store, "--key", Key, .. options]);

    private async Task WriteAsync(string cluster)
    {
        await using var storage = new FolderStorage(Store);
        await new BackupVault(storage, _keys, cluster).WriteAsync(ObjectNames.Log(1, 1), new byte[10], CancellationToken.None);
    }
}
