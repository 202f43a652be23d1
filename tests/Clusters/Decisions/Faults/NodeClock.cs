using System.Buffers.Binary;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Clusters.Faults;

/// <summary>
/// The wall clock of one node's agent and mysqld. A small preloaded library (<c>node-clock.c</c>) adds an offset from a file to the time of
/// day. The machine's own clock is never changed.
/// </summary>
internal sealed class NodeClock : IDisposable
{
    private static readonly Lazy<string> Library = new(() => PreloadedLibrary.Compile("Clusters/Decisions/Faults/node-clock.c"));
    private readonly string _file;
    private readonly FileStream _offset;

    public NodeClock(string file)
    {
        _file = file;
        _offset = new FileStream(file, FileMode.Create, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
        Shift(TimeSpan.Zero);
    }

    /// <summary>Why this machine cannot shift a node's clock, or null if it can.</summary>
    public static string? SkipReason { get; } = PreloadedLibrary.Compiler is null ? "another wall clock needs a C compiler (cc)" : null;

    /// <summary>The environment variables that make a process use this clock.</summary>
    public IReadOnlyList<string> Environment => [$"LD_PRELOAD={Library.Value}", $"NODE_CLOCK={_file}"];

    /// <summary>Sets the offset in whole seconds, with immediate effect.</summary>
    public void Shift(TimeSpan offset)
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, (long)offset.TotalSeconds);
        _offset.Position = 0;
        _offset.Write(bytes);
    }

    public void Dispose() => _offset.Dispose();
}
