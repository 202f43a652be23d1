using MySqlHa.Backups;
using MySqlHa.Configuration;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Backups;

public sealed class StorageSettingsTests
{
    [Theory]
    [InlineData("s3://shop-backups", "shop-backups", "")]
    [InlineData("s3://shop-backups/", "shop-backups", "")]
    [InlineData("s3://shop.backups/mysql/eu_1/", "shop.backups", "mysql/eu_1")]
    [InlineData("S3://abc/x", "abc", "x")]
    [InlineData("/srv/backups/", null, "/srv/backups")]
    [InlineData("/srv/my backups/../ü", null, "/srv/ü")]
    public void Addresses_are_read(string text, string? bucket, string path)
    {
        var address = BackupAddress.Parse(text);
        Assert.Equal((bucket, path), (address.Bucket, address.Path));
        Assert.Equal(address, BackupAddress.Parse(address.ToString()));
        Assert.Equal(address.ToString(), address.Open(new S3Options { Region = "eu-central-1" }).Place);
    }

    [Theory]
    [InlineData("", "is empty")]
    [InlineData("backups", "relative")]
    [InlineData("/", "root directory")]
    [InlineData("/srv/..", "root directory")]
    [InlineData("/srv/a\nb", "control characters")]
    [InlineData("gs://shop/x", "unsupported scheme")]
    [InlineData("https://shop.s3.amazonaws.com/x", "unsupported scheme")]
    [InlineData("s3://", "invalid bucket name")]
    [InlineData("s3:///x", "invalid bucket name")]
    [InlineData("s3://Shop/x", "invalid bucket name")]
    [InlineData("s3://a..b/x", "invalid bucket name")]
    [InlineData("s3://shop_backups/x", "invalid bucket name")]
    [InlineData("s3://shop/a//b", "single slashes")]
    [InlineData("s3://shop/../b", "characters other than")]
    [InlineData("s3://shop/a b", "characters other than")]
    [InlineData("s3://shop/a?versionId=1", "characters other than")]
    public void Wrong_addresses_are_refused(string text, string why) =>
        Assert.Contains(why, Assert.Throws<FormatException>(() => BackupAddress.Parse(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void Paths_are_relative_to_the_file_and_other_settings_have_defaults()
    {
        var backup = Read("{to: ../copies, key: backup.key}")!;
        Assert.Equal(("/etc/copies", "/etc/mysqlha/backup.key"), (backup.To.Path, backup.Key));
        Assert.Equal((TimeSpan.FromDays(1), TimeSpan.FromDays(7), null), (backup.Every, backup.Keep, backup.Rate));
        Assert.Equal(new S3Options(), backup.S3);
        Assert.Null(AgentOptionsFile.Read(Minimal, "/etc/mysqlha/agent.yaml", NoFlags).Backup);
    }

    [Fact]
    public void Everything_can_be_set()
    {
        var backup = Read(
            "{to: 's3://shop/mysql', key: /k, every: 1h, keep: 400d, "
                + "endpoint: 'http://127.0.0.1:9000', region: eu-1, credentials: aws, rate: 50, "
                + "keep-weekly: 4, keep-monthly: 12, scratch: /mnt/scratch}")!;
        Assert.Equal(
            new BackupSettings(BackupAddress.Parse("s3://shop/mysql"), "/k")
            {
                Every = TimeSpan.FromHours(1),
                Keep = TimeSpan.FromDays(400),
                S3 = new S3Options(new Uri("http://127.0.0.1:9000"), "eu-1", "/etc/mysqlha/aws"),
                Rate = 50,
                Rule = new KeepRule(4, 12),
                Scratch = "/mnt/scratch",
            },
            backup);
    }

    [Theory]
    [InlineData("/srv/backups", "backup", "/srv/backups", "a mapping with the keys to, key")]
    [InlineData("{key: /k}", "backup.to", "", "s3://BUCKET/PREFIX, or the path of a folder")]
    [InlineData("{to: /b}", "backup.key", "", "mysqlha backup key new")]
    [InlineData("{to: /b, key: /k, evry: 1d}", "backup.evry", "did you mean 'backup.every'?", "every")]
    [InlineData("{to: 's3://Shop', key: /k}", "backup.to", "s3://Shop", "s3://BUCKET/PREFIX")]
    [InlineData("{to: 'gs://shop', key: /k}", "backup.to", "gs://shop", "s3://BUCKET/PREFIX")]
    [InlineData("{to: /, key: /k}", "backup.to", "root directory", "the path of a folder")]
    [InlineData("{to: /b, key: /k, every: 59m}", "backup.every", "59m", "1h to 30d")]
    [InlineData("{to: /b, key: /k, every: 31d}", "backup.every", "31d", "1h to 30d")]
    [InlineData("{to: /b, key: /k, keep: 23h}", "backup.keep", "23h", "1d to 400d")]
    [InlineData("{to: /b, key: /k, keep: 401d}", "backup.keep", "401d", "1d to 400d")]
    [InlineData("{to: /b, key: /k, rate: 0}", "backup.rate", "0", "from 1 to 10000")]
    [InlineData("{to: /b, key: /k, rate: 10MB}", "backup.rate", "10MB", "from 1 to 10000")]
    [InlineData("{to: /b, key: /k, region: eu-1}", "backup.region", "applies only to a bucket", "s3://BUCKET/PREFIX")]
    [InlineData("{to: 's3://shop', key: /k, endpoint: 'minio:9000'}", "backup.endpoint", "minio:9000", "an http or https address")]
    [InlineData("{to: 's3://shop', key: /k, endpoint: 'http://m/shop'}", "backup.endpoint", "http://m/shop", "without user")]
    [InlineData("{to: 's3://shop', key: /k, region: 'eu 1'}", "backup.region", "eu 1", "letters, digits and -")]
    [InlineData("{to: /var/lib/mysqlha/mysql/b, key: /k}", "backup", "deleted when the node is cloned", "outside")]
    [InlineData("{to: /b, key: /var/lib/mysqlha/mysql/k}", "backup", "deleted when the node is cloned", "outside")]
    [InlineData("{to: /b, key: /k, scratch: /var/lib/mysqlha/mysql}", "backup", "deleted when the node is cloned", "outside")]
    [InlineData("{to: /b, key: /k, keep-weekly: 4w}", "backup.keep-weekly", "4w", "from 0 to 520")]
    [InlineData("{to: /b, key: /k, keep-monthly: 521}", "backup.keep-monthly", "521", "from 0 to 520")]
    public void The_error_for_an_invalid_value_names_its_key(string yaml, string key, string shown, string allowed)
    {
        var problem = Assert.Single(Assert.Throws<ConfigurationException>(() => Read(yaml)).Problems);
        Assert.Equal(key, problem.Key);
        Assert.Contains(shown, problem.ToString(), StringComparison.Ordinal);
        Assert.Contains(allowed, problem.Allowed, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{to: 's3://AKIA:hidden@shop/x', key: /k}")]
    [InlineData("{to: 's3://shop', key: /k, endpoint: 'https://me:hidden@minio:9000'}")]
    [InlineData("{to: /b, key: 'MYSQLHA-BACKUP-KEY-1 0123456789abcdef hidden'}")]
    [InlineData("{to: 's3://shop', key: /k, credentials: {aws_access_key_id: AKIA, aws_secret_access_key: hidden}}")]
    public void A_secret_in_a_wrong_place_is_not_shown(string yaml)
    {
        var refused = Assert.Throws<ConfigurationException>(() => Read(yaml));
        Assert.NotEmpty(refused.Problems);
        Assert.DoesNotContain("hidden", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_unusable_key_prevents_startup()
    {
        using var directory = new TemporaryDirectory();
        var key = directory.File("backup.key");
        var settings = Read($"{{to: 's3://shop', key: {key}, credentials: {directory.File("aws")}}}")!;
        Assert.Equal(["backup.key", "backup.credentials"], settings.Problems().Select(p => p.Key));
        Assert.Contains("does not exist", settings.Problems().First().ToString(), StringComparison.Ordinal);
        BackupKeyFile.Create(key, new BackupKeys([BackupKey.Make()]));
        File.WriteAllText(directory.File("aws"), "");
        Assert.Empty(settings.Problems());
        File.SetUnixFileMode(key, UnixFileMode.UserRead | UnixFileMode.OtherRead);
        Assert.Contains("chmod 600", Assert.Single(settings.Problems()).ToString(), StringComparison.Ordinal);
    }

    private const string Minimal = "listen: 10.0.0.11\ndata: /var/lib/mysqlha\nring-key: /etc/mysqlha/ring.key\npeers: [10.0.0.12]\n";

    private static readonly Dictionary<string, IReadOnlyList<string>> NoFlags = [];

    private static BackupSettings? Read(string yaml) =>
        AgentOptionsFile.Read($"{Minimal}backup: {yaml}", "/etc/mysqlha/agent.yaml", NoFlags).Backup;
}
