using System.Security.Cryptography;

namespace MySqlHa.Sessions;

/// <summary>
/// The reads of a transaction that has done nothing else, with digests of their rows. If they give the same rows on the next leader, the
/// transaction continues there.
/// </summary>
internal sealed class RepeatableReads : IDisposable
{
    public const int MostCommandBytes = 32 * 1024;
    private const int MostCommands = 64;
    private const int MostRowBytes = 1 << 20;
    private readonly List<(ClientCommand Command, byte[] Digest)> _reads = [];
    private IncrementalHash? _hash;
    private long _rowBytes;
    private long _commandBytes;

    public bool IsRepeatable { get; private set; } = true;

    public IReadOnlyList<(ClientCommand Command, byte[] Digest)> All => _reads;

    public void AddRowBytes(ReadOnlySpan<byte> bytes)
    {
        if ((_rowBytes += bytes.Length) <= MostRowBytes)
        {
            (_hash ??= IncrementalHash.CreateHash(HashAlgorithmName.SHA256)).AppendData(bytes);
        }
    }

    /// <summary>The digest of the rows since the last call; null: they were too many.</summary>
    public byte[]? TakeDigest()
    {
        (var bytes, _rowBytes) = (_rowBytes, 0);
        var digest = bytes == 0 ? [] : _hash?.GetHashAndReset();
        return bytes <= MostRowBytes ? digest : null;
    }

    public void Add(ClientCommand read)
    {
        if (TakeDigest() is { } digest && _reads.Count < MostCommands && (_commandBytes += read.Payload.Length) <= MostCommandBytes)
        {
            _reads.Add((read.Keep(), digest));
        }
        else
        {
            Reset(repeatable: false);
        }
    }

    public void Reset(bool repeatable)
    {
        _ = TakeDigest();
        _reads.Clear();
        (_commandBytes, IsRepeatable) = (0, repeatable);
    }

    public void Dispose() => _hash?.Dispose();
}
