using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Links;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Clusters.Operations;

/// <summary>A plain server that gets the same SQL and settings as the primary.</summary>
internal sealed class PlainJudge : IAsyncDisposable
{
    public const string Host = "127.0.6.41";
    public const int Port = 3306;

    /// <summary>What the first primary has in the agent.yaml of each node. No operation changes these.</summary>
    public static readonly string[] FileSettings = ["cte_max_recursion_depth=2000", "block_encryption_mode=aes-256-ecb"];

    /// <summary>The options that a link's source has too.</summary>
    public static readonly string[] CommonOptions =
        ["--character-set-server=utf8mb4", "--collation-server=utf8mb4_0900_ai_ci", .. FileSettings.Select(setting => $"--{setting}")];

    /// <summary>The defaults that the manual names for a cluster.</summary>
    private static readonly string[] Defaults =
    [
        "--default-time-zone=SYSTEM", "--require-secure-transport=ON", "--performance-schema=OFF", "--innodb-buffer-pool-size=32M",
        "--sql-mode=ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO",
    ];

    private readonly OldServer _server = new() { BindAddress = Host };
    private readonly List<string> _settings = [];
    private readonly HashSet<string> _zones = [];

    /// <summary>Only its zone matters.</summary>
    public Machine Machine => Machine.All.Single(machine => machine.Zone == _server.MachineZone);

    /// <param name="founder">The machine that has given the cluster its zone.</param>
    public async Task StartAsync(ClientAccount application, Machine founder)
    {
        _server.MachineZone = founder.Zone;
        await _server.StartAsync(MysqldOnThisMachine.Mysqld, isRds: false, gtids: true, [.. Defaults, .. CommonOptions]);
        await _server.DoAsync(
            $"CREATE USER {application.User} IDENTIFIED BY {Sql.Quoted(application.Password)}",
            $"GRANT ALL ON *.* TO {application.User} WITH GRANT OPTION");
    }

    public static Task<DbConnection> ConnectAsync(ClientAccount account) =>
        SqlClient.OpenAsync(MysqlDriver.Remote(Host, Port, account.User, account.Password), within: 60);

    public Task DoAsync(string sql) => _server.DoAsync(sql);

    public Task<string> ValueOfAsync(string variable) => _server.AskAsync($"SELECT CONCAT(@@global.{variable})");

    /// <summary>Loads a value of time_zone, if that is a name. All zones would take many seconds.</summary>
    public async Task LearnZoneAsync(string zone)
    {
        var file = $"/usr/share/zoneinfo/{zone}";
        if (File.Exists(file) && _zones.Add(zone))
        {
            var converter = Path.Combine(Path.GetDirectoryName(MysqldOnThisMachine.Mysqld)!, "mysql_tzinfo_to_sql");
            await _server.DoAsync("USE mysql", await new ProgramCall(converter, file, zone).RunAsync());
        }
    }

    public async Task SetAsync(string variable, string value)
    {
        if (variable == "time_zone")
        {
            await LearnZoneAsync(value);
        }

        _settings.Add($"SET GLOBAL {variable} = {(long.TryParse(value, out _) ? value : Sql.Quoted(value))}");
        await DoAsync(_settings[^1]);
    }

    public async Task RestartWithAsync(params string[] options)
    {
        await _server.RestartAsync(options);
        await _server.DoAsync([.. _settings]);
    }

    public Task MoveToAsync(Machine machine)
    {
        _server.MachineZone = machine.Zone;
        return RestartWithAsync();
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();
}
