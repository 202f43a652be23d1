using System.Diagnostics;
using MySqlHa.Tests.Servers.RealMysqld;
using Xunit;

namespace MySqlHa.Tests.Clusters.Acceptance;

/// <summary>
/// A mysqldump with its default table locks whose output is not read, as behind an upload that hangs. It stands still if the first table
/// of the schema is larger than a pipe's buffer.
/// </summary>
internal sealed class StalledDump(string host, Process process, string optionFile) : IDisposable
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);
    private readonly Task<string> _errors = process.StandardError.ReadToEndAsync();

    public string Host => host;

    /// <summary>Returns when the dump has locked the schema's tables.</summary>
    public static async Task<StalledDump> StartAsync(string host, SandboxStatus.Account account, string schema)
    {
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, $"[client]\nuser={account.User}\npassword=\"{account.Password}\"\nhost={host}\nprotocol=tcp\n");
        string[] words = [$"--defaults-file={file}", "--set-gtid-purged=OFF", "--no-tablespaces", schema];
        var process = Process.Start(new ProcessStartInfo(MysqldOnThisMachine.Mysqldump, words)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var dump = new StalledDump(host, process, file);
        while (await process.StandardOutput.ReadLineAsync().WaitAsync(Deadline) is { } line)
        {
            if (line.StartsWith("-- Dumping data", StringComparison.Ordinal))
            {
                return dump;
            }
        }

        using (dump)
        {
            Assert.Fail($"mysqldump ended before it wrote a row: {await dump._errors}");
            return dump;
        }
    }

    /// <summary>Reads the rest of the output, and returns the exit code.</summary>
    public async Task<int> FinishAsync()
    {
        _ = await process.StandardOutput.ReadToEndAsync().WaitAsync(Deadline);
        await process.WaitForExitAsync().WaitAsync(Deadline);
        return process.ExitCode;
    }

    public void Dispose()
    {
        process.Kill();
        process.Dispose();
        File.Delete(optionFile);
    }
}
