using System.Globalization;
using MySqlHa.Machines.Hosts;
using MySqlHa.Sandbox;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>
/// Runs sysbench's oltp_point_select from outside the hosts. Each connection sequentially selects single rows by primary key, with a
/// prepared statement.
/// </summary>
internal sealed class LoadGenerator
{
    private const string Logins = """
        function thread_init() driver = sysbench.sql.driver() end
        function event() local c = driver:connect(); c:query("SELECT c FROM sbtest1 WHERE id = 1"); c:disconnect() end
        """;

    private readonly string _program = BenchmarkPlan.Program("SYSBENCH", "sysbench");
    private readonly string _options;
    private readonly int _rows;

    /// <param name="folder">The folder for the file that keeps the password off the command line.</param>
    public LoadGenerator(string folder, ClientAccount account, int rows = 10_000)
    {
        _rows = rows;
        _options = Path.Combine(folder, "sysbench.cfg");
        using var file = new StreamWriter(new FileStream(_options, new FileStreamOptions
        {
            Mode = FileMode.Create, Access = FileAccess.Write, UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        }));
        file.Write(
            $"""
            mysql-user={account.User}
            mysql-password={account.Password}
            rand-type=uniform
            percentile=99
            histogram=on

            """);
    }

    /// <summary>Each query has a connection of its own, as in PHP.</summary>
    public bool Reconnects { get; init; }

    /// <summary>Another of sysbench's scripts for the same table.</summary>
    public string Script { get; init; } = "oltp_point_select";

    private string Folder => Path.GetDirectoryName(_options)!;

    /// <summary>sysbench reads these three files from its working directory, even if no server asks for a client certificate.</summary>
    public void UseTls((string Certificate, string Authority) files)
    {
        File.Copy(files.Authority, Path.Combine(Folder, "cacert.pem"), overwrite: true);
        File.Copy(files.Certificate, Path.Combine(Folder, "client-cert.pem"), overwrite: true);
        File.Copy(files.Certificate, Path.Combine(Folder, "client-key.pem"), overwrite: true);
        File.AppendAllText(_options, "mysql-ssl=on\n");
    }

    /// <summary>Recreates the table in the schema sbtest.</summary>
    public async Task PrepareAsync(string host, int port)
    {
        _ = await RunAsync(host, port, "cleanup", null);
        _ = await RunAsync(host, port, "prepare", null);
    }

    /// <param name="pace">
    /// Total queries per second, each timed from when it was due (sysbench's --rate); 0 for unlimited.
    /// </param>
    /// <param name="begun">Called when all are connected and the queries begin.</param>
    /// <param name="ended">Called when the last one was answered.</param>
    public async Task<LoadResult> LoadAsync(string host, int port, int connections, int pace, int seconds, Action begun, Action ended)
    {
        void Line(string text)
        {
            if (text.StartsWith("Threads started", StringComparison.Ordinal))
            {
                begun();
            }
            else if (text.StartsWith("Latency histogram", StringComparison.Ordinal))
            {
                ended();
            }
        }

        string[] words = [$"--threads={Digits(connections)}", $"--rate={Digits(pace)}", $"--time={Digits(seconds)}"];
        return LoadResult.Parse(await RunAsync(host, port, "run", Line, words));
    }

    private async Task<string> RunAsync(string host, int port, string command, Action<string>? line, params string[] words)
    {
        var logsIn = Reconnects && command == "run";
        if (logsIn)
        {
            await File.WriteAllTextAsync(Path.Combine(Folder, "logins.lua"), Logins);
        }

        // sysbench ignores the options of a script in its configuration file.
        string[] all =
        [
            .. logsIn ? ["./logins.lua"] : (string[])[Script, $"--table-size={Digits(_rows)}"],
            $"--config-file={_options}", $"--mysql-host={host}", $"--mysql-port={Digits(port)}", .. words, command,
        ];
        var result = await Shell.RunAsync(_program, all, line: (text, error) => line?.Invoke(text), folder: Folder);
        var fatal = (result.Out + result.Error).Split('\n').Where(l => l.StartsWith("FATAL", StringComparison.Ordinal))
            .OrderByDescending(l => l.StartsWith("FATAL: error", StringComparison.Ordinal)).FirstOrDefault();
        return result.Good && fatal is null ? result.Out
            : throw new IOException($"sysbench {command} on port {port}: {fatal ?? result.LastLine}");
    }

    private static string Digits(int number) => number.ToString(CultureInfo.InvariantCulture);
}
