using System.Text;

namespace MySqlHa.Sessions;

/// <summary>The hash of a word, without its case. All words that are not ASCII are equal, because their character set may differ.</summary>
internal readonly record struct SqlName(ulong Hash)
{
    public static SqlName Of(string word) => Of(Encoding.UTF8.GetBytes(word));

    public static SqlName Of(ReadOnlySpan<byte> word)
    {
        // FNV-1a. Quotes do not count, because the text of a statement doubles them.
        var hash = 14695981039346656037;
        foreach (var c in word)
        {
            if (c >= 0x80)
            {
                return default;
            }

            if ((char)c is not ('`' or '"'))
            {
                hash = (hash ^ (c | 0x20UL)) * 1099511628211;
            }
        }

        return new SqlName(hash);
    }
}
