using System.Net;
using MySqlHa.Model;

namespace MySqlHa.Forwarding;

internal enum SessionStage
{
    /// <summary>It waits for a server.</summary>
    Waiting,

    /// <summary>It is being connected to its server.</summary>
    Connecting,

    /// <summary>It is logging in to a leader that is not writable yet: see <see cref="EarlyLogin"/>.</summary>
    Early,

    Open,

    /// <summary>
    /// Its epoch is about to end, and it is one of the sessions that are closed before that. It lasts until the pending answer has arrived.
    /// </summary>
    Leaving,

    /// <summary>Its epoch has ended. It lasts until the pending answer has arrived, for a moment at most.</summary>
    Ending,
}

/// <summary>One client and its server.</summary>
internal sealed class Session(int slot, uint generation, ClientPort port, int client, long now)
{
    public int Slot { get; } = slot;

    /// <summary>Distinguishes it from an earlier session in the same slot.</summary>
    public uint Generation { get; } = generation;

    public ClientPort Port { get; } = port;

    public bool ReadWrite => Port == ClientPort.ReadWrite;

    public SessionStage Stage { get; set; }

    public SocketEnd Client { get; } = new() { Socket = client };

    public SocketEnd Server { get; } = new();

    public RouteTarget? Target { get; set; }

    /// <summary>The epoch in which it was connected to the leader.</summary>
    public long Epoch { get; set; }

    /// <summary>Since when it has waited for a server, by the loop's clock in milliseconds.</summary>
    public long Since { get; set; } = now;

    /// <summary>The deadline of its present stage; an open session has none.</summary>
    public long Until { get; set; } = long.MaxValue;

    /// <summary>Its index in the list of sessions with a deadline; -1: it is not there.</summary>
    public int Timed { get; set; } = -1;

    /// <summary>Bytes were passed on, so the client would notice another server.</summary>
    public bool Used { get; set; }

    /// <summary>The last bytes came from the client, so it waits for an answer.</summary>
    public bool Asking { get; set; }

    /// <summary>When one of its sockets was last ready, by the loop's clock in milliseconds.</summary>
    public long ActiveAt { get; set; } = now;

    /// <summary>No request is pending and no bytes are buffered.</summary>
    public bool IsQuiet => !Asking && Client.Held.IsEmpty && Server.Held.IsEmpty;

    /// <summary>The state of an early login; null: this is a normal login.</summary>
    public EarlyLogin? Early { get; set; }

    /// <summary>When the server last sent something during an early login, by the loop's clock in milliseconds.</summary>
    public long Heard { get; set; }

    /// <summary>The client's address; null: it was not needed yet.</summary>
    public IPEndPoint? Peer { get; set; }

    /// <summary>Its connection to its last server that saw another address than the client's. A relay's thread reads it too.</summary>
    public Passage? Passage { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public HostChecking Checking { get; set; }

    /// <summary><see cref="Client"/> leads to a relay that checks its logins.</summary>
    public bool IsRelayed { get; set; }

    /// <summary>Servers that refused it.</summary>
    public List<NodeId> Refused { get; } = [];

    public void NoteTraffic(bool byClient, ReadOnlySpan<byte> moved)
    {
        if (moved.IsEmpty)
        {
            return;
        }

        Used = true;
        Asking = byClient;
        if (byClient)
        {
            Early?.OnClientData(moved);
        }
    }
}
