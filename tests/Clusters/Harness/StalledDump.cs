using System.Diagnostics;
using MySqlHa.Tests.Fixtures.Applications;
using Xunit;

namespace MySqlHa.Tests.Clusters.Harness;

/// <summary>
/// A mysqldump with its default table locks whose output is not read, as if it were piped into a hanging upload. It stalls if the schema's
/// first table is larger than a pipe's buffer.
/// </summary>
internal sealed class StalledDump(int node, Process process) : IDisposable
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);
    private readonly Task<string> _errors = process.StandardError.ReadToEndAsync();

    public int Node => node;

    /// <summary>Returns when the dump has locked the schema's tables.</summary>
    /// <param name="terminal">A terminal from <see cref="ClusterTerminal.Of"/>, which has an option file for each node.</param>
    public static async Task<StalledDump> StartAsync(Terminal terminal, int node, string schema)
    {
        var process = terminal.Start($"exec mysqldump --defaults-file=node{node}.cnf --set-gtid-purged=OFF --no-tablespaces {schema}");
        var dump = new StalledDump(node, process);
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
    }
}
