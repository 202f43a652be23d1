using System.Diagnostics;
using MySqlHa.Guard;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Units.Guard;

/// <summary>A real <c>mysqlha guard</c> process. The test acts as its agent.</summary>
internal sealed class RunningGuard : IDisposable
{
    private readonly TemporaryDirectory _data = new();
    private readonly List<Process> _all = [];
    private readonly LineFile _orders;
    private readonly LineFile _signs;

    public RunningGuard(params string[] flags)
    {
        _ = Directory.CreateDirectory(Run);
        _orders = GuardFiles.Orders(Run);
        _signs = GuardFiles.Signs(Run);
        Process = StartGuard(flags);
    }

    public Process Process { get; }

    public string Run => Path.Combine(_data.Path, "run");

    public string Printed => File.Exists(Log) ? File.ReadAllText(Log) : "";

    private string Log => Path.Combine(_data.Path, "guard.log");

    public static Instant Now => BootClock.Now;

    /// <summary>Starts another guard for the same node.</summary>
    public Process StartGuard(params string[] flags)
    {
        var start = new ProcessStartInfo("/bin/sh");
        var dotnet = Path.Combine(Path.GetDirectoryName(typeof(object).Assembly.Location)!, "../../../dotnet");
        foreach (var word in (string[])["-c", "log=$1; shift; exec \"$@\" </dev/null >>\"$log\" 2>&1", "sh", Log, dotnet,
            Path.Combine(AppContext.BaseDirectory, "mysqlha.dll"), "guard", "--data", _data.Path, .. flags])
        {
            start.ArgumentList.Add(word);
        }

        var process = Process.Start(start)!;
        _all.Add(process);
        return process;
    }

    /// <summary>Writes an order and waits until the guard confirms it.</summary>
    public async Task<GuardStatus> OrderAsync(ProcessName mysqld, Instant fenceAt)
    {
        var order = new GuardDeadline(Now, mysqld, fenceAt);
        _orders.Write(order.Line(BootClock.BootId));
        return (await ReadAsync("the order is confirmed", () => Status, sign => sign?.At >= order.At))!;
    }

    public void Write(string line) => _orders.Write(line);

    public GuardStatus? Status => GuardStatus.Parse(_signs.Read(), BootClock.BootId);

    public Task UntilAsync(string what, Func<bool> condition) => ReadAsync(what, condition, holds => holds);

    private Task<T> ReadAsync<T>(string what, Func<T> read, Func<T, bool> accepts) => Eventually.ReadAsync(
        what, () => Task.FromResult(read()), accepts, seconds: 20, every: TimeSpan.FromMilliseconds(2),
        show: _ => $"The guard printed:\n{Printed}");

    public void Dispose()
    {
        foreach (var process in _all)
        {
            process.Kill();
            process.WaitForExit();
            process.Dispose();
        }

        _orders.Dispose();
        _signs.Dispose();
        _data.Dispose();
    }
}
