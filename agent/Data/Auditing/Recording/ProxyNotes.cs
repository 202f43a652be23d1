using System.Buffers;
using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Auditing;

/// <summary>
/// Tells a server's audit the real addresses of clients that come through a proxy. A note is a statement without effect, which the server
/// writes into its general log. So it needs no message between agents, and arrives also while that server's agent is away. Thread-safe.
/// </summary>
/// <param name="accessTo">With the account for clones. Null: the node is no member.</param>
public sealed class ProxyNotes(Func<NodeId, ServerAccess?> accessTo) : IAsyncDisposable
{
    private const string Beginning = "DO 'mysqlha-clients ";
    private const int MostInStatement = 500, MostWaiting = 50_000, LongestUser = 96;

    /// <summary>Open connections are named again, for a note that was lost and for an audit that began later.</summary>
    private static readonly TimeSpan Repetition = TimeSpan.FromSeconds(10);

    /// <summary>The logins of this time share a statement.</summary>
    private static readonly TimeSpan Gathering = TimeSpan.FromMilliseconds(100);

    /// <summary>Shorter than the start of a mysqld, which gives the same ids to other connections.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<NodeId, Server> _servers = new();
    private readonly ConcurrentDictionary<Func<bool>, (NodeId Server, ProxiedClient Note)> _open = new();
    private readonly SemaphoreSlim _due = new(0);
    private Instant _repeatAt = Instant.Zero;

    /// <param name="isOpen">Whether the connection still exists; null: the caller repeats its notes.</param>
    public void Add(NodeId server, ProxiedClient note, Func<bool>? isOpen = null)
    {
        if (!IPAddress.TryParse(note.Client, out _))
        {
            return;
        }

        if (isOpen is not null)
        {
            _open[isOpen] = (server, note);
        }

        Queue(server, note.Refused is { Length: > LongestUser } user ? note with { Refused = user[..LongestUser] } : note);
        if (_due.CurrentCount == 0)
        {
            _ = _due.Release();
        }
    }

    public BackgroundJob Job() =>
        new("audit-clients", "tell servers the addresses of clients", () => Repetition, SendAsync) { Wake = _due };

    /// <summary>The semaphore stays, because the threads of the forwarding ports may outlast this object.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var server in _servers.Values)
        {
            await server.DisposeAsync();
        }
    }

    internal static string StatementOf(List<ProxiedClient> notes) =>
        $"{Beginning}{Convert.ToBase64String(JsonSerializer.SerializeToUtf8Bytes(notes, AuditJson.Default.ListProxiedClient))}'";

    /// <summary>Null: the statement is no note.</summary>
    internal static List<ProxiedClient>? In(ReadOnlySpan<byte> sql)
    {
        if (sql.Length <= Beginning.Length || !System.Text.Ascii.Equals(sql[..Beginning.Length], Beginning))
        {
            return null;
        }

        var json = sql[Beginning.Length..].TrimEnd("';"u8).ToArray();
        try
        {
            return Base64.DecodeFromUtf8InPlace(json, out var length) == OperationStatus.Done
                ? JsonSerializer.Deserialize(json.AsSpan(0, length), AuditJson.Default.ListProxiedClient)?.FindAll(note => note is not null)
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private void Queue(NodeId node, ProxiedClient note)
    {
        var waiting = _servers.GetOrAdd(node, _ => new Server()).Waiting;
        if (waiting.Count < MostWaiting)
        {
            waiting.Enqueue(note);
        }
    }

    private async Task SendAsync(CancellationToken stopping)
    {
        if (BootClock.Now >= _repeatAt)
        {
            _repeatAt = BootClock.Now + Repetition;
            foreach (var (isOpen, (server, note)) in _open)
            {
                if (isOpen())
                {
                    Queue(server, note);
                }
                else
                {
                    _ = _open.TryRemove(isOpen, out _);
                }
            }
        }

        foreach (var (node, server) in _servers)
        {
            server.Send(() => accessTo(node), stopping);
        }

        await Task.Delay(Gathering, stopping);
        if (_due.CurrentCount == 0 && _servers.Values.Any(server => !server.Waiting.IsEmpty))
        {
            _ = _due.Release();
        }
    }

    /// <summary>Each has its own task, so that a server that hangs delays no other.</summary>
    private sealed class Server : IAsyncDisposable
    {
        private Task _sending = Task.CompletedTask;
        private MysqlSession? _session;

        public ConcurrentQueue<ProxiedClient> Waiting { get; } = new();

        public void Send(Func<ServerAccess?> access, CancellationToken stopping)
        {
            if (_sending.IsCompleted && !Waiting.IsEmpty)
            {
                _sending = SendAsync(access, stopping);
            }
        }

        public async ValueTask DisposeAsync()
        {
            await _sending;
            await CloseAsync();
        }

        private async Task SendAsync(Func<ServerAccess?> access, CancellationToken stopping)
        {
            List<ProxiedClient> notes = [];
            for (var left = Waiting.Count; left > 0 && Waiting.TryDequeue(out var note); left--)
            {
                notes.Add(note);
            }

            // The first attempt may use a connection to an earlier mysqld.
            var sql = string.Join(';', notes.Chunk(MostInStatement).Select(part => StatementOf([.. part])));
            var limit = ServerCalls.Within(Timeout, stopping);
            for (var attempt = 0; attempt < 2; attempt++)
            {
                _session ??= access() is { } found ? new MysqlSession(found) : null;
                if (_session is null || await Outcomes.ExecuteAsync(_session, sql, limit) is Outcome<Nothing>.Done)
                {
                    return;
                }

                await CloseAsync();
            }
        }

        private async Task CloseAsync()
        {
            if (Interlocked.Exchange(ref _session, null) is { } session)
            {
                await session.DisposeAsync();
            }
        }
    }
}
