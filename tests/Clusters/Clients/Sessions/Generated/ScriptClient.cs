using System.Text.RegularExpressions;
using MySqlHa.Packets;

namespace MySqlHa.Tests.Clusters.Sessions.Generated;

/// <summary>Runs the steps of a script, and writes each answer as text that is equal on equal servers.</summary>
/// <param name="session">Marks the rows and locks.</param>
/// <param name="pause">The seconds that $t stands for.</param>
internal sealed partial class ScriptClient(RawClient client, int session, string pause) : IDisposable
{
    /// <summary>After a routine has set sql_mode, a server's flag for backslashes is wrong.</summary>
    private const ServerStatus Compared = ServerStatus.OfSession & ~ServerStatus.NoBackslashEscapes;

    private readonly Dictionary<string, uint> _statements = [];

    /// <summary>The last OK packet's.</summary>
    public ServerStatus Status { get; private set; }

    public static bool IsSql(string step) => !Command().IsMatch(step);

    /// <summary>The SQL that a step runs; empty: none.</summary>
    public static string SqlOf(string step) => Command().Match(step) is not { Success: true } command ? step
        : command.Groups["verb"].Value == "execute" ? command.Groups["text"].Value : "";

    /// <summary>Each session has an address of its own, so it is a job of its own. TLS would cost more than its steps.</summary>
    public static async Task<ScriptClient> OpenAsync(string host, int port, SessionScript script, int session)
    {
        var capabilities = RawClient.Modern | (script.IgnoresSpace ? Capabilities.IgnoreSpace : 0);
        var from = $"127.{100 + (session / 62500 % 100)}.{session / 250 % 250}.{1 + (session % 250)}";
        var client = await RawClient.OpenPlainAsync(host, new("g", ""), "g", port, capabilities, from);
        return new ScriptClient(client, session, port == RawClient.Port && !script.Waits ? "0.3" : "0.0");
    }

    public async Task<string> RunAsync(string step, int number = 0)
    {
        var text = step.Replace("$s", $"{session}").Replace("$n", $"{number:00}").Replace("$t", pause);
        var command = Command().Match(text);
        var (name, argument) = (command.Groups["name"].Value, command.Groups["text"].Value);
        try
        {
            var answer = command.Groups["verb"].Value switch
            {
                "ping" => await ExchangeAsync([(byte)CommandCode.Ping]),
                "reset" => await ResetAsync(),
                "use" => await ExchangeAsync([(byte)CommandCode.InitDb, .. RawClient.Bytes(argument)]),
                "prepare" => await PrepareAsync(name, argument),
                "execute" when !_statements.ContainsKey(name) => "",
                "execute" => await ExchangeAsync(RawClient.OnStatement(CommandCode.Execute, _statements[name], 0, 1, 0, 0, 0)),
                _ => await ExchangeAsync(RawClient.Query(text)),
            };
            return SyntaxError().Replace(answer.Replace($"{session}", "$s"), "");
        }
        catch (WireEndedException)
        {
            return RawClient.Closed;
        }
    }

    public void Dispose() => client.Dispose();

    [GeneratedRegex(@"^(?<verb>ping|reset|use|prepare|execute)( (?<name>\d+))?(: (?<text>.*))?$")]
    private static partial Regex Command();

    /// <summary>Its message quotes the statement.</summary>
    [GeneratedRegex("to use near .* at line")]
    private static partial Regex SyntaxError();

    private Task<string> ResetAsync()
    {
        _statements.Clear();
        return ExchangeAsync([(byte)CommandCode.ResetConnection]);
    }

    private async Task<string> PrepareAsync(string name, string sql)
    {
        await client.SendAsync(RawClient.Prepare(sql));
        var packet = await client.ReadAsync();
        if (packet[0] == Packet.Error)
        {
            return $"error {new SqlError(packet).Number}";
        }

        _statements[name] = BitConverter.ToUInt32(packet, 1);
        await SkipAsync(BitConverter.ToUInt16(packet, 5));
        return "prepared";
    }

    private async Task SkipAsync(int definitions)
    {
        for (; definitions > 0; definitions--)
        {
            _ = await client.ReadAsync();
        }
    }

    private async Task<string> ExchangeAsync(byte[] command)
    {
        await client.SendAsync(command);
        var parts = new List<string>();
        do
        {
            var packet = await client.ReadAsync();
            if (packet[0] is not (Packet.Ok or Packet.Error))
            {
                await SkipAsync(packet[0]);
                for (packet = await client.ReadAsync(); packet[0] is not (Packet.End or Packet.Error); packet = await client.ReadAsync())
                {
                    parts.Add(string.Concat(packet.Select(c => c is >= 0x20 and < 0x7f ? $"{(char)c}" : $"<{c:x}>")));
                }
            }

            if (packet[0] == Packet.Error)
            {
                parts.Add($"error {new SqlError(packet).Number}");
                break;
            }

            var ok = OkPacket.Read(packet);
            Status = ok.Status;
            var runsSql = (CommandCode)command[0] is CommandCode.Query or CommandCode.Execute;
            parts.Add(runsSql ? $"ok {ok.AffectedRows} rows {ok.Warnings} warnings {ok.Status & Compared}" : "ok");
        }
        while (Status.HasFlag(ServerStatus.MoreResults));
        return string.Join(" / ", parts);
    }
}
