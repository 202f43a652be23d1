using System.Net;
using System.Net.Sockets;
using System.Text;

namespace MySqlHa.Machines.Engine;

/// <summary>Stands in on loopback for the service that tells a computer its public address. Programs find it while it lives.</summary>
public sealed class AddressService : IDisposable
{
    private const string Variable = "MYSQLHA_ADDRESS_URL";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly string? _former = Environment.GetEnvironmentVariable(Variable);

    /// <param name="answers">Connections get them in turn. Without any, each connection is closed.</param>
    public AddressService(params string[] answers)
    {
        _listener.Start();
        Environment.SetEnvironmentVariable(Variable, $"http://{_listener.LocalEndpoint}/");
        _ = Task.Run(() => ServeAsync(answers));
    }

    public void Dispose()
    {
        Environment.SetEnvironmentVariable(Variable, _former);
        _listener.Dispose();
    }

    /// <summary>Ends with an exception when the listener is disposed.</summary>
    private async Task ServeAsync(string[] answers)
    {
        for (var turn = 0; ; turn++)
        {
            _ = AnswerAsync(await _listener.AcceptSocketAsync(), answers.Length == 0 ? null : answers[turn % answers.Length]);
        }
    }

    private static async Task AnswerAsync(Socket client, string? answer)
    {
        using (client)
        {
            _ = await client.ReceiveAsync(new byte[4096]);
            if (answer is not null)
            {
                _ = await client.SendAsync(Encoding.ASCII.GetBytes($"HTTP/1.0 200 OK\r\n\r\n{answer}\n"));
            }
        }
    }
}
