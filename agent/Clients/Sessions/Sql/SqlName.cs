using System.Text;

namespace MySqlHa.Sessions;

/// <summary>The hash of a word, without its case. All words that are not ASCII are equal, because their character set may differ.</summary>
internal readonly record struct SqlName(ulong Hash)
{
    private const ulong FnvOffsetBasis = 14695981039346656037;
    private const ulong FnvPrime = 1099511628211;
    private const ulong LowerCaseBit = 0x20;

    public static SqlName Of(string word) => Of(Encoding.UTF8.GetBytes(word));

    public static SqlName Of(ReadOnlySpan<byte> word)
    {
        // FNV-1a. Quotes do not count, because the text of a statement doubles them.
        var hash = FnvOffsetBasis;
        foreach (var c in word)
        {
            if (!Ascii.IsValid(c))
            {
                return default;
            }

            if ((char)c is not ('`' or '"'))
            {
                hash = (hash ^ (c | LowerCaseBit)) * FnvPrime;
            }
        }

        return new SqlName(hash);
    }
}
