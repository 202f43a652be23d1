using System.Diagnostics;
using MySqlHa.Tests.Fixtures.Applications;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Applications;

/// <summary>
/// Runs the programs of <c>programs/sessions</c>, which never retry. Each inserts the numbers from 1 on until the file "stop" exists.
/// Line N of its output is the answer for number N: <c>ok CONNECTION</c>, or an error's number and text.
/// </summary>
internal sealed class Attempts(Terminal terminal, ITestOutputHelper output) : IAsyncDisposable
{
    private readonly Dictionary<string, Process> _processes = [];
    private readonly List<string> _programs = [];

    public Terminal Terminal => terminal;

    public IEnumerable<(string Program, int Number, string Text)> Answers =>
        _programs.SelectMany(program => Lines($"{program}.out").Select((text, index) => (program, index + 1, text)));

    public IEnumerable<(string Program, int Number, string Text)> Errors => Answers.Where(a => Code(a.Text) != "ok");

    /// <summary>The programs that have used more than one connection. A pool replaces a lost one without an error.</summary>
    public IEnumerable<string> Reconnected =>
        Answers.Except(Errors).GroupBy(a => a.Program, a => a.Text).Where(g => g.Distinct().Count() > 1).Select(g => g.Key);

    public static string Code(string answer) => answer.Split(' ')[0];

    public static async Task<Attempts> PrepareAsync(SandboxCluster cluster, ITestOutputHelper output)
    {
        _ = await cluster.ReadyAsync();
        var terminal = await Shops.PrepareAsync(cluster);
        (terminal["DB_HOST"], terminal["DB_PORT"]) = (ClusterTerminal.Host, "6450");
        // No unique key hides a statement that ran twice.
        _ = await terminal.SqlAsync(
            "app.cnf",
            """
            USE orders;
            CREATE TABLE orders.attempts (id SERIAL PRIMARY KEY, program VARCHAR(20), number INT, KEY (program, number));
            CREATE PROCEDURE orders.attempt(p VARCHAR(20), n INT) INSERT INTO attempts (program, number) VALUES (p, n);
            """);
        return new Attempts(terminal, output);
    }

    public string[] Lines(string file) => File.ReadAllText(Path.Combine(terminal.Folder, file)).Split('\n')[..^1];

    public void Start(string program, string command)
    {
        _programs.Add(program);
        Spawn(program, command);
    }

    /// <summary>Starts a server, and waits until it listens at IP:PORT.</summary>
    public Task ServeAsync(string name, string address, string command)
    {
        Spawn(name, command);
        return WaitAsync(name, async () => (await terminal.TryAsync($": </dev/tcp/{address.Replace(':', '/')}")).Exit == 0);
    }

    /// <summary>Waits until each program has succeeded several more times.</summary>
    public Task ProgressAsync() => Task.WhenAll(_programs.Select(program =>
    {
        var before = Lines($"{program}.out").Length;
        return WaitAsync(program, () => Task.FromResult(Lines($"{program}.out").Skip(before).Count(a => Code(a) == "ok") >= 4));
    }));

    /// <summary>Stops the programs, and compares each answer with the rows of every node.</summary>
    /// <param name="rows">A query for the program and the number of each row.</param>
    public async Task CheckRowsAsync(string rows = "SELECT program, number FROM orders.attempts")
    {
        _ = await terminal.RunAsync("touch stop");
        await Task.WhenAll(_programs.Select(p => _processes[p].WaitForExitAsync())).WaitAsync(TimeSpan.FromMinutes(2));
        var found = await terminal.SqlAsync("app.cnf", $"{rows} ORDER BY 1, 2");
        await terminal.ExpectAsync($"{rows} ORDER BY 1, 2", found);
        var counts = found.Split('\n')[1..^1].CountBy(row => row).ToDictionary();
        Assert.All(Answers, answer =>
        {
            _ = counts.Remove($"{answer.Program}\t{answer.Number}", out var count);
            Assert.True(Code(answer.Text) switch { "ok" or "1180" => count == 1, "1213" => count == 0, _ => count <= 1 }, $"{count} rows");
        });
        Assert.Empty(counts);
    }

    public void Report(string when)
    {
        output.WriteLine($"{when}:");
        foreach (var ((program, text), count) in Answers.CountBy(a => (a.Program, a.Text)))
        {
            output.WriteLine($"  {program}: {count} times {text}");
        }
    }

    public async ValueTask DisposeAsync()
    {
        Report("In all");
        foreach (var process in _processes.Values)
        {
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync();
            process.Dispose();
        }

        using (terminal)
        {
            output.WriteLine((await terminal.TryAsync($"tail '{SandboxCluster.Home}/{SandboxCluster.BaseIp}'/*/data/proxy.log")).Output);
            await Shops.CloseAsync(terminal);
        }
    }

    private void Spawn(string name, string command)
    {
        File.WriteAllText(Path.Combine(terminal.Folder, $"{name}.out"), "");
        // The kernel may share the processors among sessions. In a single one, logins time out on a busy machine.
        _processes[name] = terminal.Start($"exec setsid env {command} >{name}.out 2>{name}.log");
    }

    private async Task WaitAsync(string name, Func<Task<bool>> condition)
    {
        await Eventually.HoldsAsync($"{name} makes progress", HoldsAsync, seconds: 120, TimeSpan.FromMilliseconds(250), explain: LogsAsync);

        async Task<bool> HoldsAsync()
        {
            var holds = await condition();
            if (!holds && _processes[name].HasExited)
            {
                Assert.Fail($"{name} has ended:\n{await LogsAsync()}");
            }

            return holds;
        }

        Task<string> LogsAsync() => terminal.RunAsync("tail -n 20 *.log");
    }
}
