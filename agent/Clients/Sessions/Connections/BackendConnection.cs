using System.Net;
using System.Text;
using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>A session's connection to a server, and the proxy's own commands on it.</summary>
internal sealed class BackendConnection(Wire wire, RouteTarget target, Greeting greeting)
    : ServerConnection(wire, target, greeting)
{
    /// <summary>A hint that frees a SELECT from the client's time limit.</summary>
    public const string Unlimited = "MAX_EXECUTION_TIME(60000)";

    private readonly List<(CommandCode Code, byte[] Argument, bool IsPrepared)> _commands = [];

    public Instant OpenedAt { get; } = Clock.Now;

    /// <summary>The term that the proxy knew when it read <see cref="Executed"/>.</summary>
    public long Term { get; set; }

    /// <summary>The proxy's statements are prepared, because MySQL does not count those for MAX_QUERIES_PER_HOUR.</summary>
    public bool SparesQuota { get; set; }

    public GtidSet Executed { get; set; } = GtidSet.Empty;

    public KnownServer Server { get; set; } = new("");

    /// <summary>The address that the server would see without the proxy; null: no session has used the connection yet.</summary>
    public IPAddress? Client { get; set; }

    /// <summary>Null: the server has at most commands of the proxy's own.</summary>
    public SentCommand? Sent { get; set; }

    public static async Task<BackendConnection> ConnectAsync(
        RouteTarget target, SessionThread thread, CancellationToken cancellation)
    {
        var wire = await thread.ConnectAsync(target.Host, target.Port, cancellation);
        try
        {
            return new BackendConnection(wire, target, await ReadGreetingAsync(wire, cancellation));
        }
        catch
        {
            wire.Dispose();
            throw;
        }
    }

    /// <summary>A query for one row that no setting of the session changes.</summary>
    public static string Select(params IEnumerable<string> values)
    {
        var columns = values.Select(value => $"CAST({value} AS BINARY) v");
        return $"SELECT /*+ {Unlimited} */ {string.Join(", ", columns)} LIMIT 1";
    }

    /// <summary>The error that the server has sent between commands; null: none.</summary>
    public SqlError? UnaskedError() => Wire.Buffered is [_, _, _, _, Packet.Error, _, _, ..] packet
        ? new SqlError(packet[Packet.Header..].ToArray())
        : null;

    /// <summary>Adds a command to the next <see cref="RunAsync"/>.</summary>
    public BackendConnection Add(CommandCode code, ReadOnlySpan<byte> argument = default)
    {
        _commands.Add((code, argument.ToArray(), IsPrepared: false));
        return this;
    }

    /// <summary>With <see cref="SparesQuota"/>, all columns of its result have to be strings.</summary>
    public BackendConnection Add(string sql)
    {
        _commands.Add((CommandCode.Query, Encoding.UTF8.GetBytes(sql), SparesQuota));
        return this;
    }

    public BackendConnection AddSet(List<string> assignments) =>
        assignments.Count == 0 ? this : Add($"SET {string.Join(", ", assignments)}");

    /// <summary>Adds COM_SET_OPTION. Like an error, it leaves ROW_COUNT() at -1. It keeps warnings, and gets the trackers.</summary>
    public BackendConnection AddOption() =>
        Add(CommandCode.SetOption, [AllowsSeveralStatements ? (byte)0 : (byte)1, 0]);

    /// <summary>Runs the added commands in one round trip. Returns the last result, or throws the first error.</summary>
    public async Task<Result> RunAsync() => (await RunCommandsAsync(tolerated: 0))[^1];

    /// <summary>The same, but it returns all results with columns.</summary>
    /// <param name="tolerated">The number of an error that is ignored.</param>
    public async Task<List<Result>> RunAllAsync(int tolerated = 0)
    {
        var results = await RunCommandsAsync(tolerated);
        return results.FindAll(result => result.Columns.Count > 0);
    }

    private async Task<List<Result>> RunCommandsAsync(int tolerated)
    {
        var commands = _commands.ToArray();
        _commands.Clear();
        if (!SparesQuota)
        {
            foreach (var (code, argument, _) in commands)
            {
                Wire.Output.Sequence = 0;
                Wire.Output.Begin().Byte((byte)code).Bytes(argument).End();
            }

            await Wire.FlushAsync();
        }

        RefusedException? refused = null;
        var results = new List<Result>();
        foreach (var (code, argument, isPrepared) in commands)
        {
            try
            {
                if (isPrepared)
                {
                    results.Add(await RunPreparedAsync(argument));
                    continue;
                }

                if (SparesQuota)
                {
                    await SendAsync(code, argument);
                }

                results.Add(await ReadResultAsync());
            }
            catch (RefusedException e)
            {
                if (e.Error.Number != tolerated)
                {
                    refused ??= e;
                }
            }
        }

        if (refused is not null)
        {
            throw refused;
        }

        return results;
    }

    private async Task<Result> RunPreparedAsync(byte[] sql)
    {
        byte[] id;
        try
        {
            id = (await PrepareAsync(sql))[1..5];
        }
        catch (RefusedException)
        {
            // Not every statement can be prepared, and their number is limited.
            return await QueryAsync(sql);
        }

        // After the id: no cursor, and the count of iterations, which is always 1.
        await SendAsync(CommandCode.Execute, (byte[])[.. id, 0, 1, 0, 0, 0]);
        await SendAsync(CommandCode.CloseStatement, id);
        return await ReadResultAsync(isBinary: true);
    }
}
