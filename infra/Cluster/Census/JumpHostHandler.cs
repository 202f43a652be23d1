using System.Globalization;
using System.Net.Sockets;
using MySqlHa.Infra.Plan;
using Renci.SshNet;

namespace MySqlHa.Infra.Census;

/// <summary>Sends HTTP requests through a jump host, using ssh port forwarding.</summary>
internal sealed class JumpHostHandler : DelegatingHandler
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    private readonly SemaphoreSlim _gate = new(1);
    private readonly Dictionary<string, ForwardedPortLocal> _ports = [];
    private readonly PrivateKeyFile _key;
    private readonly SshClient _ssh;

    /// <param name="privateKey">The text of a private key file.</param>
    public JumpHostHandler(JumpHost host, string privateKey)
    {
        using var key = new MemoryStream(System.Text.Encoding.UTF8.GetBytes(privateKey));
        _key = new PrivateKeyFile(key);
        _ssh = new SshClient(new ConnectionInfo(host.Host, host.Port, host.User, new PrivateKeyAuthenticationMethod(host.User, _key))
        {
            Timeout = Timeout,
        })
        {
            KeepAliveInterval = Timeout,
        };

        // A server has a key of each type, and shows the one that the client prefers.
        var known = host.Key.Split(' ');
        var algorithms = _ssh.ConnectionInfo.HostKeyAlgorithms;
        string[] wanted = known[0] == "ssh-rsa" ? ["rsa-sha2-512", "rsa-sha2-256"] : [known[0]];
        algorithms.Keys.Except(wanted).ToList().ForEach(other => algorithms.Remove(other));
        _ssh.HostKeyReceived += (_, seen) => seen.CanTrust = Convert.ToBase64String(seen.HostKey) == known[1];
        InnerHandler = new SocketsHttpHandler
        {
            UseProxy = false,
            ConnectCallback = async (context, cancellation) =>
                await ConnectAsync(context.DnsEndPoint.Host, context.DnsEndPoint.Port, cancellation),
        };
    }

    /// <summary>The address at which the jump host has received the login; null: it is down, or runs no commands.</summary>
    public async Task<Cidr?> OwnAddressAsync()
    {
        using var deadline = new CancellationTokenSource(Timeout);
        try
        {
            await _ssh.ConnectAsync(deadline.Token);
            using var command = _ssh.CreateCommand("echo $SSH_CONNECTION");
            await command.ExecuteAsync(deadline.Token);
            return command.Result.Split(' ') is [_, _, var address, _] ? Cidr.OfHost(address) : null;
        }
        catch (Exception e) when (e is Renci.SshNet.Common.SshException or SocketException or OperationCanceledException)
        {
            return null;
        }
    }

    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        if (disposing)
        {
            _ssh.Dispose();
            _key.Dispose();
            _gate.Dispose();
        }
    }

    private async Task<Stream> ConnectAsync(string host, int port, CancellationToken cancellation)
    {
        var near = await ForwardAsync(host, port, cancellation);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync("127.0.0.1", near, cancellation);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private async Task<int> ForwardAsync(string host, int port, CancellationToken cancellation)
    {
        await _gate.WaitAsync(cancellation);
        try
        {
            if (!_ssh.IsConnected)
            {
                _ports.Clear();
                await _ssh.ConnectAsync(cancellation);
            }

            var name = string.Create(CultureInfo.InvariantCulture, $"{host}:{port}");
            if (!_ports.TryGetValue(name, out var forwarded))
            {
                forwarded = new ForwardedPortLocal("127.0.0.1", host, (uint)port);
                _ssh.AddForwardedPort(forwarded);
                forwarded.Start();
                _ports[name] = forwarded;
            }

            return (int)forwarded.BoundPort;
        }
        catch (Exception e) when (e is Renci.SshNet.Common.SshException or SocketException)
        {
            throw new HttpRequestException($"cannot connect through the jump host: {e.Message}", e);
        }
        finally
        {
            _ = _gate.Release();
        }
    }
}
