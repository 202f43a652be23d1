using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Machines;

/// <summary>
/// Follows docs/operation/backups.md: a cluster is backed up to a bucket and loses all machines. New machines restore its data,
/// with only the backup key.
/// </summary>
[Collection("machines")]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class EverythingGoneTests : IAsyncLifetime, IDisposable
{
    private const int Rows = 500;

    private MachineFixture _fixture = null!;
    private S3Server _bucket = null!;

    public async ValueTask InitializeAsync()
    {
        _fixture = await MachineFixture.OpenAsync();
        _bucket = new S3Server(MachineNetwork.Gateway(_fixture.Network));
        await _bucket.InitializeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        Dispose();
        await _fixture.DisposeAsync();
    }

    public void Dispose() => _bucket.Dispose();

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    public async Task New_machines_restore_all_acknowledged_rows_with_only_the_backup_key()
    {
        var package = await AgentPackage.MakeAsync(Repository.Version, _fixture.Folder);
        var key = Path.Combine(_fixture.Folder, "backup.key");
        (await CommandLineRun.OfAsync("backup", "key", "new", "--out", key)).Expect(0);

        var (lost, former) = await BeginAsync(package, key, 11, 12, 13);
        await former.StartAsync(_ => Backup);
        await using (var connection = await ConnectAsync(former))
        {
            _ = await SqlClient.DoAsync(connection, "CREATE DATABASE shop", within: 10);
            _ = await SqlClient.DoAsync(connection, "CREATE TABLE shop.orders (id INT PRIMARY KEY, at DATETIME(6))", within: 10);
            for (var id = 1; id <= Rows; id++)
            {
                _ = await SqlClient.DoAsync(connection, $"INSERT INTO shop.orders VALUES ({id}, NOW(6))", within: 10);
            }
        }

        var written = DateTimeOffset.UtcNow;
        await ListedAsync(lost[0], backups => backups.Copies.Count > 0 && backups.Until > written);
        var kept = await _fixture.ExecAsync(lost[1], "sudo mysqlha backup key check backup.key");
        Assert.Contains("opens the backups", kept, StringComparison.Ordinal);
        await Task.WhenAll(lost.Select(machine => machine.DeleteAsync()));

        var (machines, cluster) = await BeginAsync(package, key, 21, 22, 23);
        var told = await _fixture.ExecAsync(machines[0], $"sudo AWS_EC2_METADATA_DISABLED=true {Restore()} 2>&1");
        Assert.Contains("Restored to '/var/lib/mysqlha/mysql'", told, StringComparison.Ordinal);
        await cluster.StartAsync(machine => machine == machines[0] ? $"{Backup}\nadopt: true" : Backup);

        await using (var connection = await ConnectAsync(cluster))
        {
            Assert.Equal([Rows], await Column.ReadAsync(connection, "SELECT COUNT(*) FROM shop.orders", Convert.ToInt32));
            _ = await SqlClient.DoAsync(connection, $"INSERT INTO shop.orders VALUES ({Rows + 1}, NOW(6))", within: 10);
        }

        // The new cluster writes its own backups next to those of the lost one.
        await ListedAsync(machines[0], backups => backups.Copies.Count == 1);
    }

    private string Endpoint => _bucket.Address.GetLeftPart(UriPartial.Authority);

    private string Backup =>
        $"backup: {{to: s3://{S3Server.Bucket}/mysql, key: /etc/mysqlha/backup.key, endpoint: {Endpoint},"
        + " credentials: /etc/mysqlha/bucket}";

    /// <summary>The command that the page shows, for this bucket.</summary>
    private string Restore()
    {
        var line = Repository.Lines("docs/operation/backups.md").Select(l => l.Trim())
            .First(l => l.StartsWith("$ mysqlha restore ", StringComparison.Ordinal));
        return line["$ ".Length..].Replace("my-bucket", S3Server.Bucket, StringComparison.Ordinal)
            + $" --endpoint {Endpoint} --credentials /etc/mysqlha/bucket";
    }

    /// <summary>Machines with the package, the backup key, and the bucket's credentials.</summary>
    private async Task<(Machine[] Machines, PackagedMachines Cluster)> BeginAsync(string package, string key, params byte[] hosts)
    {
        var machines = await Task.WhenAll(hosts.Select(host => _fixture.BootAsync($"db{host}", host)));
        var cluster = new PackagedMachines(_fixture, machines);
        await cluster.InstallAsync(package);
        foreach (var machine in machines)
        {
            await _fixture.CopyAsync(machine, key, "backup.key");
            _ = await _fixture.ExecAsync(machine, "sudo install -m 0600 -o mysqlha -g mysqlha backup.key /etc/mysqlha/backup.key");
            _ = await _fixture.ExecAsync(machine, BucketAccess.Command, BucketAccess.Credentials);
        }

        return (machines, cluster);
    }

    private static async Task<DbConnection> ConnectAsync(PackagedMachines cluster) => await SqlClient.OpenAsync(
        MysqlDriver.Remote((await cluster.LeaderAsync()).Record.Address, 3306, "app", await cluster.PasswordAsync()), within: 10);

    private Task ListedAsync(Machine machine, Func<ListedBackups, bool> condition) =>
        ListedBackups.ExpectAsync(command => _fixture.ExecAsync(machine, command), condition);
}
