using System.Net;
using System.Net.Sockets;

namespace MySqlHa.Tests.Machines;

/// <summary>Serves the files of a folder to machines, in place of the servers that a document names.</summary>
internal sealed class FileServer : IDisposable
{
    private readonly HttpListener _listener = new();
    private readonly string _folder;

    /// <param name="address">This host's address in the machines' network.</param>
    public FileServer(string address, string folder)
    {
        _folder = folder;
        using (var free = new TcpListener(IPAddress.Parse(address), 0))
        {
            free.Start();
            Link = $"http://{free.LocalEndpoint}";
        }

        _listener.Prefixes.Add($"{Link}/");
        _listener.Start();
        _ = ServeAsync();
    }

    public string Link { get; }

    public void Dispose() => _listener.Close();

    private async Task ServeAsync()
    {
        while (_listener.IsListening)
        {
            try
            {
                var context = await _listener.GetContextAsync();
                _ = AnswerAsync(context);
            }
            catch (Exception e) when (e is HttpListenerException or ObjectDisposedException)
            {
                return; // closed
            }
        }
    }

    private async Task AnswerAsync(HttpListenerContext context)
    {
        using var response = context.Response;
        var path = Path.Combine(_folder, context.Request.Url!.AbsolutePath.TrimStart('/'));
        if (!File.Exists(path))
        {
            response.StatusCode = (int)HttpStatusCode.NotFound;
            return;
        }

        try
        {
            await using var file = File.OpenRead(path);
            response.ContentLength64 = file.Length;
            if (context.Request.HttpMethod != "HEAD")
            {
                await file.CopyToAsync(response.OutputStream);
            }
        }
        catch (HttpListenerException)
        {
            // The client closed the connection.
        }
    }
}
