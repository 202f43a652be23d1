using MySqlHa.Configuration;

namespace MySqlHa.Installation;

/// <summary>The ports of a new node, which are the defaults.</summary>
internal static class NodePort
{
    /// <summary>Applications connect to this port to write.</summary>
    public const int ForWriters = 6446;

    /// <summary>The same, with connections that survive a change of leader.</summary>
    public const int ForSessions = ProxySettings.SessionsPort;

    private const int ForReaders = 6447;

    private static readonly NodePorts Own = new();

    /// <summary>No other program may listen on these ports.</summary>
    public static IReadOnlyList<int> All { get; } = [Own.Ring, Own.Http, Own.Mysql, ForWriters, ForReaders, ForSessions];

    /// <summary>The ports on which the nodes reach each other, in the format of the probe.</summary>
    public static IReadOnlyList<string> BetweenNodes { get; } =
        [$"tcp/{Own.Mysql}", $"tcp/{Own.Http}", $"tcp/{Own.Ring}", $"udp/{Own.Ring}"];
}
