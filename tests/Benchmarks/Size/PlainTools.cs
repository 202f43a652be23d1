using MySqlHa.Connections;
using MySqlHa.Replication;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Links;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Benchmarks.Size;

/// <summary>Times MySQL's CLONE, mydumper with myloader, and pt-table-checksum on plain servers, and checks their results.</summary>
internal sealed class PlainTools(OldServer source, SizedData data, SizeFigures figures)
{
    private const string Schemas = "^(shop|customer)";

    /// <summary>With MySQL's default durability, and a cache like that of a sandbox's node.</summary>
    public static Task StartAsync(OldServer server, int id) => server.StartAsync(
        MysqldOnThisMachine.Mysqld, isRds: false, gtids: true,
        $"--server-id={id}", $"--report-host={server.BindAddress}", "--plugin-load-add=mysql_clone.so", "--max-binlog-size=1G",
        "--sync-binlog=1", "--innodb-flush-log-at-trx-commit=1", "--innodb-doublewrite=ON", "--innodb-buffer-pool-size=1G",
        "--innodb-redo-log-capacity=1G", "--default-time-zone=SYSTEM", "--character-set-server=utf8mb4");

    public async Task MeasureAsync()
    {
        using var folder = new TemporaryDirectory();
        await using var replica = new OldServer { BindAddress = SandboxCluster.AddressOf(8) };
        await StartAsync(replica, id: 2);
        const string Account = "CREATE USER tool IDENTIFIED BY 'tool'; GRANT ALL ON *.* TO tool";
        await Task.WhenAll(source.DoAsync(Account), replica.DoAsync(Account));
        await figures.TimeAsync("mydumper and myloader", null, async () =>
        {
            await RunAsync("mydumper", source, "--threads=2", "--rows=250000", $"--regex={Schemas}", $"--outputdir={folder.File("dump")}");
            await RunAsync("myloader", replica, "--threads=2", $"--directory={folder.File("dump")}");
        });
        Assert.Equal(await data.SumAsync(source.ConnectAsync()), await data.SumAsync(replica.ConnectAsync()));
        await ChecksumAsync(replica);

        var clone = $"CLONE LOCAL DATA DIRECTORY = {Sql.Quoted(folder.File("clone"))}";
        await figures.TimeAsync("CLONE", null, () => source.DoAsync(clone));
        await source.DoAsync("DROP SCHEMA percona", "DROP USER tool");
    }

    private static async Task RunAsync(string program, OldServer server, params string[] options)
    {
        var path = Path.Combine(Repository.Root, ".tools", "applications", "bin", program);
        _ = await new ProgramCall(path, [$"--host={server.BindAddress}", "--user=tool", "--password=tool", .. options]).RunAsync();
    }

    /// <summary>Debian's version cannot ask MySQL 8.4 about its replicas, so SQL waits for the replica and reads the result.</summary>
    private async Task ChecksumAsync(OldServer replica)
    {
        const string Executed = "SELECT @@gtid_executed";
        await replica.DoAsync(
            $"SET GLOBAL gtid_purged = '+{await source.AskAsync(Executed)}'",
            $"CHANGE REPLICATION SOURCE TO SOURCE_HOST = '{source.BindAddress}', SOURCE_USER = 'tool', SOURCE_PASSWORD = 'tool',"
                + " SOURCE_SSL = 1, SOURCE_AUTO_POSITION = 1",
            "START REPLICA");
        await figures.TimeAsync("pt-table-checksum", null, async () =>
        {
            await RunAsync(
                "pt-table-checksum", source, $"--databases-regex={Schemas}", "--recursion-method=none", "--no-version-check", "--quiet");
            Assert.Equal("0", await replica.AskAsync($"SELECT WAIT_FOR_EXECUTED_GTID_SET('{await source.AskAsync(Executed)}', 3600)"));
        });
        const string Result = "SELECT CONCAT(SUM(this_cnt), ' ', SUM(CRC32(this_crc))) FROM percona.checksums";
        var found = await replica.AskAsync(Result);
        Assert.Equal(await source.AskAsync(Result), found);
        Assert.StartsWith($"{data.Rows + data.Tables} ", found, StringComparison.Ordinal);
    }
}
