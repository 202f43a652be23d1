using System.Collections.Concurrent;
using System.Globalization;
using System.Text.RegularExpressions;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Applications;

namespace MySqlHa.Tests.Clusters.Applications;

/// <summary>
/// Runs <c>mysqlbinlog</c> on one node after another, with the CDC account. Each run resumes after the transactions that were printed
/// completely. <see cref="Orders"/> collects the rows of <see cref="Table"/>.
/// </summary>
/// <param name="before">Transactions to skip.</param>
internal sealed partial class ChangeReader(Terminal terminal, GtidSet before)
{
    private GtidSet _seen = before;

    /// <summary>Each row as often as it was read.</summary>
    public ConcurrentQueue<long> Orders { get; } = new();

    /// <summary>The table as <c>mysqlbinlog</c> prints it. Its second column is collected.</summary>
    public string Table { get; init; } = "`orders`.`orders`";

    /// <summary>A server disconnects an earlier reader with the same id.</summary>
    public long ServerId { get; init; } = 4_000_000_000;

    /// <summary>Reconnects whenever the program ends, as the manual describes it, until <paramref name="enough"/> is cancelled.</summary>
    /// <returns>The program's error output of each run.</returns>
    public async Task<List<string>> FollowAsync(string options, CancellationToken enough)
    {
        var runs = new List<string>();
        while (!enough.IsCancellationRequested)
        {
            runs.Add(await ReadAsync(options, file: "''", enough));
            await Task.Delay(100, CancellationToken.None);
        }

        return runs;
    }

    /// <summary>Reads until the server ends it or <paramref name="enough"/> is cancelled.</summary>
    /// <returns>The program's error output.</returns>
    public async Task<string> ReadAsync(int node, CancellationToken enough)
    {
        var options = $"cdc{node.ToString(CultureInfo.InvariantCulture)}.cnf";
        // Any of the server's files will do: the GTIDs determine the start position.
        var file = (await terminal.RunAsync($"mysql --defaults-file={options} -N -e 'SHOW BINARY LOGS'")).Split('\t')[0];
        return await ReadAsync(options, file, enough);
    }

    private async Task<string> ReadAsync(string options, string file, CancellationToken enough)
    {
        using var program = terminal.Start(
            $"exec mysqlbinlog --defaults-file={options} --read-from-remote-source=BINLOG-DUMP-GTIDS --exclude-gtids='{_seen}' --stop-never"
            + $" --connection-server-id={ServerId} --base64-output=decode-rows --verbose {file}");
        await using var ending = enough.Register(program.Kill);
        var errors = program.StandardError.ReadToEndAsync(CancellationToken.None);
        var (gtid, orders, ours) = ("", new List<long>(), false);
        while (await program.StandardOutput.ReadLineAsync(CancellationToken.None) is { } line)
        {
            if (Next().Match(line) is { Success: true } next)
            {
                (gtid, ours) = (next.Groups[1].Value, false);
                orders.Clear();
            }
            else if (line.StartsWith("### INSERT INTO ", StringComparison.Ordinal))
            {
                ours = line.EndsWith(Table, StringComparison.Ordinal);
            }
            else if (ours && Number().Match(line) is { Success: true } number)
            {
                orders.Add(long.Parse(number.Groups[1].ValueSpan, CultureInfo.InvariantCulture));
            }
            else if (line == "COMMIT/*!*/;")
            {
                orders.ForEach(Orders.Enqueue);
                orders.Clear();
                _seen = _seen.Union(GtidSet.Parse(gtid));
            }
        }

        await program.WaitForExitAsync(CancellationToken.None);
        return await errors;
    }

    [GeneratedRegex(@"^SET @@SESSION\.GTID_NEXT= '([0-9a-f-]+:[0-9]+)'")]
    private static partial Regex Next();

    /// <summary>The second column.</summary>
    [GeneratedRegex("^###   @2=([0-9]+)")]
    private static partial Regex Number();
}
