using System.Globalization;
using System.Text;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>A readable, reversible one-line encoding: printable ASCII unchanged, and <c>\x1f</c> for other bytes.</summary>
internal static class ReadableBytes
{
    public static string ToText(ReadOnlySpan<byte> bytes)
    {
        var text = new StringBuilder(bytes.Length);
        foreach (var one in bytes)
        {
            _ = one == '\\' ? text.Append(@"\\")
                : one is >= 0x20 and < 0x7f ? text.Append((char)one)
                : text.Append(CultureInfo.InvariantCulture, $@"\x{one:x2}");
        }

        return text.ToString();
    }

    public static byte[] ToBytes(string text)
    {
        var bytes = new List<byte>(text.Length);
        for (var at = 0; at < text.Length; at++)
        {
            if (text[at] != '\\')
            {
                bytes.Add((byte)text[at]);
            }
            else if (text[at + 1] == '\\')
            {
                bytes.Add((byte)text[++at]);
            }
            else
            {
                bytes.Add(byte.Parse(text.AsSpan(at + 2, 2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture));
                at += 3;
            }
        }

        return [.. bytes];
    }
}
