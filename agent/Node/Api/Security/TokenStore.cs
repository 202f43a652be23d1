using System.Collections.Immutable;
using System.Security.Cryptography;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>
/// The accepted tokens. The file is read for each token that arrives, so that a removed token is refused at once. If the file cannot be
/// read, the previous tokens stay valid. Thread-safe.
/// </summary>
internal sealed class TokenStore(AccessOptions options)
{
    /// <summary>In bytes; a longer file is not a token file.</summary>
    private const int LongestFile = 256 * 1024;
    private const int LongestToken = 256;

    private readonly Lock _gate = new();
    private ImmutableArray<TokenEntry> _ring = OfRing(options.RingTokens);

    private byte[] _read = [];
    private ImmutableArray<TokenEntry> _fromFile = [];

    /// <summary>What is wrong with the file; empty: nothing.</summary>
    public string Problem { get; private set; } = "";

    /// <summary>Replaces the ring's tokens: one for each accepted key.</summary>
    public void UseRing(IEnumerable<string> tokens)
    {
        lock (_gate)
        {
            _ring = OfRing(tokens);
        }
    }

    /// <summary>Finds the entry of a token; null: unknown. It takes the same time in both cases.</summary>
    public TokenEntry? Find(string token)
    {
        var entries = Current();
        if (token.Length is 0 or > LongestToken)
        {
            return null;
        }

        var digest = TokenText.Digest(token);
        TokenEntry? found = null;
        foreach (var entry in entries)
        {
            found = CryptographicOperations.FixedTimeEquals(entry.Sha256, digest) ? entry : found;
        }

        return found;
    }

    /// <summary>Reads the file again.</summary>
    public ImmutableArray<TokenEntry> Current()
    {
        lock (_gate)
        {
            if (options.TokensPath is not { } path)
            {
                return _ring;
            }

            try
            {
                Load(path);
            }
            catch (Exception e) when (IsFileProblem(e))
            {
                Problem = $"the tokens in {path} cannot be loaded ({e.Message}); "
                    + $"{_fromFile.Length} loaded earlier and the ring's stay valid";
            }

            return [.. _ring, .. _fromFile];
        }
    }

    private void Load(string path)
    {
        var bytes = FilePiece.Read(path, LongestFile);
        var isLoaded = bytes.AsSpan().SequenceEqual(_read) && Problem.Length == 0;
        if (isLoaded)
        {
            return;
        }

        using var text = new StreamReader(new ReadOnlyMemoryStream(bytes));
        _fromFile = TokenFile.Parse(text.ReadToEnd());
        _read = bytes;
        Problem = "";
    }

    private static bool IsFileProblem(Exception e) =>
        e is IOException or UnauthorizedAccessException or FormatException;

    private static ImmutableArray<TokenEntry> OfRing(IEnumerable<string> tokens) =>
    [
        .. tokens.SelectMany(token => new TokenEntry[]
        {
            new(Caller.Ring, Caller.Admin, TokenText.Digest(token)),
            new(Caller.Ring, Caller.Proxy, TokenText.Digest(TokenText.OfProxies(token))),
            new(Caller.Ring, Caller.Reader, TokenText.Digest(TokenText.OfReaders(token))),
        }),
    ];
}
