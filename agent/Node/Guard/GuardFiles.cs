using MySqlHa.Linux;

namespace MySqlHa.Guard;

/// <summary>The files by which agent and guard communicate, below a node's run directory.</summary>
public static class GuardFiles
{
    public static LineFile Orders(string runDirectory) => new(Path.Combine(runDirectory, "guard.order"));

    public static LineFile Signs(string runDirectory) => new(Path.Combine(runDirectory, "guard.sign"));

    /// <summary>The path by which this process reaches the socket of a <see cref="GuardConnection"/>.</summary>
    internal static string Socket(string runDirectory) => SocketPath.ForUs(runDirectory, "guard.sock");

    /// <summary>Locked by the guard as long as it runs.</summary>
    public static string Lock(string runDirectory) => Path.Combine(runDirectory, "guard.lock");
}
