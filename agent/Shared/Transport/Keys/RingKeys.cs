using System.Collections.Immutable;
using System.Security.Cryptography.X509Certificates;

namespace MySqlHa.Transport;

/// <summary>
/// The one to three keys in a node's key file. The node authenticates itself with the first one, and accepts all of them from others. There
/// is more than one key only during a rotation (see <see cref="RingRotation"/>).
/// </summary>
public sealed class RingKeys
{
    public const int Most = 3;

    /// <summary>How many of the fingerprint's 16 digits a datagram contains to identify its key.</summary>
    private const int IdDigits = 2 * DatagramFormat.KeyIdBytes;

    private RingKeys(ImmutableArray<RingKey> all)
    {
        All = all;
        Fingerprints = [.. all.Select(k => k.Fingerprint)];
    }

    /// <summary>The key that is used, then those that are only accepted.</summary>
    public ImmutableArray<RingKey> All { get; }

    /// <summary>The key that is used.</summary>
    public RingKey First => All[0];

    /// <summary>The fingerprints of <see cref="All"/>, in the same order. They reveal nothing.</summary>
    public ImmutableArray<string> Fingerprints { get; }

    /// <summary>The certificates of all authorities, for <c>curl --cacert</c>.</summary>
    public string AuthorityPem => string.Concat(All.Select(k => k.AuthorityPem));

    /// <summary>Throws <see cref="FormatException"/> if there are no keys, more than three, or the same one twice.</summary>
    public static RingKeys Of(params IEnumerable<RingKey> keys)
    {
        var all = keys.ToImmutableArray();
        if (all.Length is 0 or > Most)
        {
            throw new FormatException($"{all.Length} ring keys; allowed: 1 to {Most}");
        }

        return all.GroupBy(k => k.Fingerprint[..IdDigits]).FirstOrDefault(g => g.Count() > 1) is { } same
            ? throw new FormatException($"ring key {same.First()} appears twice; allowed: each once")
            : new RingKeys(all);
    }

    /// <summary>Like <see cref="RingKey.Parse"/>, for one to three keys.</summary>
    public static RingKeys Parse(string text)
    {
        var lines = text.Split(['\r', '\n'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var starts = Enumerable.Range(0, lines.Length).Where(i => lines[i].StartsWith(RingKey.Format, StringComparison.Ordinal)).ToList();
        if (starts.Count > Most)
        {
            throw new FormatException($"{starts.Count} ring keys; allowed: 1 to {Most}");
        }

        if (starts.Count < 2 || starts[0] != 0)
        {
            return new RingKeys([RingKey.Parse(text)]);
        }

        return Of(starts.Select((start, i) =>
            ParseOne(lines[start..(i + 1 < starts.Count ? starts[i + 1] : lines.Length)], i, starts.Count)));
    }

    /// <summary>Like <see cref="RingKey.Load"/>, for one to three keys.</summary>
    public static RingKeys Load(string path) => RingKeyFile.Parse(path, RingKeyFile.Read(path), Parse);

    /// <summary>Like <see cref="Load"/>, for a text that was already read.</summary>
    public static RingKeys Parse(string path, string text) => RingKeyFile.Parse(path, text, Parse);

    /// <summary>Returns the text of the whole file, including the secrets.</summary>
    public string ToFileText() => string.Join('\n', All.Select(k => k.ToFileText()));

    /// <summary>Returns the key whose authority issued the certificate; null: none of these.</summary>
    public RingKey? VoucherOf(X509Certificate2 certificate) => All.FirstOrDefault(k => k.Vouches(certificate));

    public bool Vouches(X509Certificate2 certificate) => VoucherOf(certificate) is not null;

    public bool Accepts(string fingerprint) => Fingerprints.Contains(fingerprint);

    /// <summary>Shows nothing secret.</summary>
    public override string ToString() => All.Length == 1 ? First.ToString() : $"{First}, accepting {string.Join(" and ", All.Skip(1))} too";

    private static RingKey ParseOne(IEnumerable<string> lines, int index, int count)
    {
        try
        {
            return RingKey.Parse(string.Join('\n', lines));
        }
        catch (FormatException e)
        {
            throw new FormatException($"key {index + 1} of {count}: {e.Message}", e);
        }
    }
}
