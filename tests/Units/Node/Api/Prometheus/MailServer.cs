using System.Net;
using System.Net.Sockets;
using System.Text;

namespace MySqlHa.Tests.Units.Api.Prometheus;

/// <summary>An SMTP server without TLS or authentication. Serves one connection at a time.</summary>
internal sealed class MailServer : IAsyncDisposable
{
    private readonly TcpListener _listener;
    private readonly Task _serving;
    private readonly CancellationTokenSource _ends = new();
    private readonly StringBuilder _mails = new();

    public MailServer(IPEndPoint place)
    {
        _listener = new TcpListener(place);
        _listener.Start();
        _serving = ServeAsync();
    }

    /// <summary>All received mail, including headers.</summary>
    public string Mails
    {
        get
        {
            lock (_mails)
            {
                return _mails.ToString();
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _ends.CancelAsync();
        await _serving;
        _listener.Stop();
        _ends.Dispose();
    }

    private async Task ServeAsync()
    {
        try
        {
            while (true)
            {
                using var client = await _listener.AcceptTcpClientAsync(_ends.Token);
                await ReceiveAsync(client.GetStream());
            }
        }
        catch (Exception e) when (e is OperationCanceledException or SocketException or IOException)
        {
            // The test is over, or the client is gone.
        }
    }

    private async Task ReceiveAsync(NetworkStream stream)
    {
        using var reader = new StreamReader(stream, Encoding.UTF8);
        await using var writer = new StreamWriter(stream) { NewLine = "\r\n", AutoFlush = true };
        await writer.WriteLineAsync("220 mail.test");
        var inData = false;
        while (await reader.ReadLineAsync(_ends.Token) is { } line)
        {
            if (inData && line != ".")
            {
                lock (_mails)
                {
                    _ = _mails.AppendLine(line);
                }

                continue;
            }

            inData = line == "DATA";
            await writer.WriteLineAsync(inData ? "354 go on" : line == "QUIT" ? "221 bye" : "250 ok");
            if (line == "QUIT")
            {
                return;
            }
        }
    }
}
