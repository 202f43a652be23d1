using System.Security.Cryptography;

namespace MySqlHa.Sessions;

/// <summary>
/// The reads of a transaction that has done nothing else, with digests of their rows. If they give the same rows on the next leader, the
/// transaction continues there.
/// </summary>
internal sealed class RepeatableReads : IDisposable
{
    /// <summary>Each session keeps this much SQL in memory. A transaction beyond any of these limits is lost with its server.</summary>
    public const int MostCommandBytes = 32 * 1024;

    /// <summary>Each read is a round trip on the next leader, before the client's command.</summary>
    private const int MostCommands = 64;

    /// <summary>For each answer. Rows are hashed in all transactions, although few ever move.</summary>
    private const int MostRowBytes = 1 << 20;

    private readonly List<(ClientCommand Command, byte[] Digest)> _reads = [];
    private IncrementalHash? _hash;
    private long _rowBytes;
    private long _commandBytes;

    public bool IsRepeatable { get; private set; } = true;

    public IReadOnlyList<(ClientCommand Command, byte[] Digest)> All => _reads;

    public void AddRowBytes(ReadOnlySpan<byte> bytes)
    {
        _rowBytes += bytes.Length;
        if (_rowBytes <= MostRowBytes)
        {
            _hash ??= IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
            _hash.AppendData(bytes);
        }
    }

    /// <summary>The digest of the rows since the last call; null: they were too many.</summary>
    public byte[]? TakeDigest()
    {
        var bytes = _rowBytes;
        _rowBytes = 0;
        if (bytes == 0)
        {
            return [];
        }

        var digest = _hash?.GetHashAndReset();
        return bytes <= MostRowBytes ? digest : null;
    }

    public void Add(ClientCommand read)
    {
        var digest = TakeDigest();
        _commandBytes += read.Payload.Length;
        var fits = _reads.Count < MostCommands && _commandBytes <= MostCommandBytes;
        if (digest is not null && fits)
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
        _commandBytes = 0;
        IsRepeatable = repeatable;
    }

    public void Dispose() => _hash?.Dispose();
}
