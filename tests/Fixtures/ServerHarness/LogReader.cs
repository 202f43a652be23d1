using System.Net.Security;
using System.Text;
using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Tests.Fixtures.ServerHarness;

/// <summary>A foreign reader of a server's binary log, from its oldest file on. It takes events only when it is told to.</summary>
public sealed class LogReader(ServerConnection connection) : IDisposable
{
    private const byte BinlogDump = 0x12;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static int _serverId = 2_000_000_000;

    public static async Task<LogReader> LogInAsync(string host, int port, string user, string password)
    {
        var connection = await ServerConnection.OpenAsync(new RouteTarget(default, host, host, port), CancellationToken.None);
        var request = new LoginRequest(Capabilities.OfProxy, 255, Encoding.UTF8.GetBytes(user), [], [], [], []);
        var tls = new SslClientAuthenticationOptions { RemoteCertificateValidationCallback = (_, shown, _, _) => shown is not null };
        _ = await connection.LoginAsync(request, new Credential(Encoding.UTF8.GetBytes(password)), tls).WaitAsync(Patience);
        return new LogReader(connection);
    }

    /// <summary>Returns the server's error; 0: it sends the log.</summary>
    public static async Task<int> TryAsync(string host, int port, string user, string password)
    {
        using var reader = await LogInAsync(host, port, user, password);
        return await reader.BeginAsync();
    }

    /// <summary>Returns the server's error; 0: it sends the log.</summary>
    public async Task<int> BeginAsync()
    {
        _ = await connection.QueryAsync("SET @source_binlog_checksum = @@global.binlog_checksum"u8.ToArray());
        var id = (uint)Interlocked.Increment(ref _serverId);
        connection.Wire.Output.Sequence = 0;
        await connection.Wire.SendAsync(new PacketWriter().Byte(BinlogDump).Fixed(4, 4).Fixed(0, 2).Fixed(id, 4).Written.ToArray());
        var first = await connection.Wire.ReadAsync(int.MaxValue).AsTask().WaitAsync(Patience);
        return first[0] == Packet.Error ? new SqlError(first).Number : 0;
    }

    /// <summary>Takes events until the server ends the connection. Returns whether one of them had this text.</summary>
    public async Task<bool> ReadToEndAsync(string text = "\0")
    {
        var found = false;
        try
        {
            while (await connection.Wire.ReadAsync(int.MaxValue) is [Packet.Ok, ..] logged)
            {
                found |= logged.AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0;
            }
        }
        catch (WireEndedException)
        {
            // The server has ended it without an error packet.
        }

        return found;
    }

    public void Dispose() => connection.Dispose();
}
