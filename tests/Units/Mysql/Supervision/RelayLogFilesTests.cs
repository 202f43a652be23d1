using MySqlHa.Supervision;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Supervision;

[Trait(Tier.Name, Tier.Nightly)]
public sealed class RelayLogFilesTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("ha-relay").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    /// <summary>Purges as mysqld does: first removes an applied file from the index, then deletes the file.</summary>
    [Fact]
    public async Task A_file_that_is_purged_meanwhile_is_not_missing()
    {
        for (var number = 1; number <= 3; number++)
        {
            Create(number);
        }

        Index(1);
        using var ends = new CancellationTokenSource();
        var times = 0;
        var checks = Task.Run(() =>
        {
            var problem = default(string);
            while (problem is null && !ends.IsCancellationRequested)
            {
                problem = RelayLogFiles.Problem(_directory);
                _ = Interlocked.Increment(ref times);
            }

            return problem;
        });
        // On a busy machine, the checks may start late.
        var oldest = 1;
        for (; (oldest <= 5_000 || Volatile.Read(ref times) <= 10) && !checks.IsCompleted; oldest++)
        {
            Create(oldest + 3);
            Index(oldest + 1);
            File.Delete(PathOf(oldest));
        }

        await ends.CancelAsync();
        Assert.Null(await checks);

        File.Delete(PathOf(oldest + 1));
        Assert.Equal($"relay.{oldest + 1:D6} is missing", RelayLogFiles.Problem(_directory));
    }

    private string PathOf(int number) => Path.Combine(_directory, $"relay.{number:D6}");

    private void Create(int number) => File.WriteAllBytes(PathOf(number), [0xfe, (byte)'b', (byte)'i', (byte)'n']);

    private void Index(int oldest)
    {
        var next = Path.Combine(_directory, "next.index");
        File.WriteAllLines(next, Enumerable.Range(oldest, 3).Select(n => $"./relay.{n:D6}"));
        File.Move(next, Path.Combine(_directory, "relay.index"), overwrite: true);
    }
}
