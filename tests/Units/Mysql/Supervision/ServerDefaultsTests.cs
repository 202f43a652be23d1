using System.Collections.Immutable;
using System.Globalization;
using MySqlHa.Linux;
using MySqlHa.Supervision;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Supervision;

public sealed class ServerDefaultsTests : IDisposable
{
    private const long GiB = 1L << 30;

    private readonly string _root = Directory.CreateTempSubdirectory("ha-memory").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    /// <summary>The table in docs/operation/mysqld-settings.md must match the computed defaults.</summary>
    [Fact]
    public void The_documented_table_matches_the_defaults()
    {
        var rows = Repository.Lines("docs/operation/mysqld-settings.md").Where(line => line.Split(" GiB |").Length > 1)
            .Select(line => line.Trim('|', ' ').Split('|').Select(cell => cell.Trim()).ToArray()).ToList();
        Assert.True(rows.Count >= 4, "the table is not there");
        foreach (var row in rows)
        {
            var memory = long.Parse(row[0].Split(' ')[0], CultureInfo.InvariantCulture) * GiB;
            var given = ServerDefaults.For(ServerDefaults.ShareOf(memory), 1000 * GiB);
            Assert.Equal(
                [given["innodb_buffer_pool_size"], given["innodb_redo_log_capacity"], given["table_open_cache"], given["max_connections"]],
                row[1..5].Select(cell => cell.Replace(" MiB", "M", StringComparison.Ordinal)));
        }
    }

    [Fact]
    public void A_small_machine_keeps_the_small_defaults_and_a_small_disk_gets_a_small_redo_log()
    {
        Assert.Empty(ServerDefaults.For(ServerDefaults.ShareOf(GiB), 100 * GiB));
        Assert.Equal("128M", ServerDefaults.For(8 * GiB, 2 * GiB)["innodb_redo_log_capacity"]);
    }

    [Fact]
    public void User_settings_override_the_machine_defaults()
    {
        var options = Options() with
        {
            Defaults = ServerDefaults.For(8 * GiB, 100 * GiB),
            Settings = ImmutableSortedDictionary<string, string>.Empty.Add("innodb-buffer-pool-size", "1G"),
        };
        var lines = MysqldSettings.Render(options).Split('\n');
        Assert.Equal(
            ["innodb-buffer-pool-size = \"1G\""], lines.Where(l => l.Replace('-', '_').Contains("pool_size", StringComparison.Ordinal)));
        Assert.Contains("innodb_redo_log_capacity = 2048M", lines);
        Assert.Contains("skip_name_resolve = ON", lines);
    }

    [Theory]
    [InlineData("0::/system.slice/mysqlha.service\n", "sys/fs/cgroup/system.slice/memory.max", "2147483648\n", 2)]
    [InlineData("0::/system.slice/mysqlha.service\n", "sys/fs/cgroup/system.slice/memory.max", "max\n", 16)]
    [InlineData("9:memory:/docker/ab\n2:cpu:/\n", "sys/fs/cgroup/memory/docker/ab/memory.limit_in_bytes", "3221225472\n", 3)]
    [InlineData("9:memory:/\n", "sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n", 16)]
    public void The_lowest_memory_limit_applies(string groups, string file, string limit, long gibs)
    {
        Write("proc/meminfo", "MemTotal:       16777216 kB\nMemFree:  1 kB\n");
        Write("proc/self/cgroup", groups);
        Write(file, limit);
        Assert.Equal(gibs * GiB, MachineMemory.Read(_root));
    }

    [Theory]
    [InlineData("0::/a\n", "a/memory.max", "max", "anon 1073741824\n", 8)]
    [InlineData("0::/a/b\n", "a/memory.max", "3221225472", "anon 1073741824\nfile 2147483648\nanon_thp 5\n", 2)]
    [InlineData("9:memory:/a\n", "memory/a/memory.limit_in_bytes", "3221225472", "rss 5\ntotal_rss 2147483648\n", 1)]
    public void Available_memory_is_limited_by_machine_and_cgroups(string groups, string file, string limit, string used, long gibs)
    {
        Assert.Null(MachineMemory.Available(_root));
        Write("proc/meminfo", "MemTotal: 16777216 kB\nMemFree: 1 kB\nMemAvailable: 8388608 kB\n");
        Write("proc/self/cgroup", groups);
        Write($"sys/fs/cgroup/{file}", limit);
        Write($"sys/fs/cgroup/{Path.GetDirectoryName(file)}/memory.stat", used);
        Assert.Equal(gibs * GiB, MachineMemory.Available(_root));
    }

    [Fact]
    public void Unknown_memory_size_is_read_as_zero() => Assert.Equal(0, MachineMemory.Read(_root));

    private static MysqldOptions Options() => new()
    {
        Command = "/usr/sbin/mysqld", DataDirectory = "/data", RunDirectory = "/run/x", Host = "127.0.0.1", ServerId = 1,
        ErrorLog = "/data/log",
    };

    private void Write(string path, string text)
    {
        path = Path.Combine(_root, path);
        _ = Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }
}
