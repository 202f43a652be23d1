using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Clusters.PowerCuts;

internal enum RecoveryPhase
{
    PrivateStart,
    PrivateSocket,
    Replay,
    NormalStart,
}

/// <summary>Observes a node through its files. The agent's log is not on the disk that loses its power.</summary>
internal sealed class NodeFiles(int node)
{
    private long _logRead;
    private string? _dataIdentity;

    public bool NeedsReplay => File.Exists(PathOf("data/mysql/mysqlha.replay"));

    public string LastBinlog => Directory.GetFiles(PathOf("data/mysql"), "binlog.0*").Max(StringComparer.Ordinal)!;

    public string PathOf(string name) => Path.Combine(SandboxCluster.Node(node).Directory, name);

    /// <summary>Changes agent.yaml for the next agent. Released agents do not know the key.</summary>
    public void Configure(bool oneFlush)
    {
        var lines = File.ReadAllLines(PathOf("agent.yaml")).Where(line => !line.StartsWith("one-flush:", StringComparison.Ordinal));
        File.WriteAllLines(PathOf("agent.yaml"), oneFlush ? lines.Append("one-flush: true") : lines);
    }

    /// <summary>Whether a recovery that began after this time is in the phase, or beyond it.</summary>
    public bool HasReached(RecoveryPhase phase, DateTime since)
    {
        var sign = phase switch
        {
            RecoveryPhase.PrivateStart => "data/run/private/my.cnf",
            RecoveryPhase.PrivateSocket => "data/run/private/mysql.sock",
            RecoveryPhase.Replay => "data/mysql/relay-replay.index",
            _ => null,
        };
        return !NeedsReplay || (sign is not null && File.GetLastWriteTimeUtc(PathOf(sign)) > since);
    }

    /// <summary>Returns what has happened since the last call.</summary>
    public async Task<NodeRecovery> TakeRecoveryAsync()
    {
        // A clone replaces this file, which changes its inode or its time of birth.
        var identity = await new ProgramCall("stat", "--format=%i %w", PathOf("data/mysql/mysql.ibd")).RunAsync();
        var isCloned = _dataIdentity is not null && identity != _dataIdentity;
        _dataIdentity = identity;
        return new NodeRecovery(node, TakeLog(), isCloned);
    }

    /// <summary>Returns what the agents have logged since the last call.</summary>
    public string TakeLog()
    {
        using var file = new FileStream(PathOf("agent.log"), FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        file.Position = _logRead;
        using var reader = new StreamReader(file);
        var text = reader.ReadToEnd();
        _logRead = file.Position;
        return text;
    }
}
