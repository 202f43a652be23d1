using System.Collections.Immutable;
using System.Text;

namespace MySqlHa.Notifications;

/// <summary>Reads the secret for signing a webhook's bodies from the content of its file.</summary>
public static class WebhookSecret
{
    private static readonly Encoding Utf8 = new UTF8Encoding(false, throwOnInvalidBytes: true);
    private static readonly Encoding LittleUtf16 = new UnicodeEncoding(bigEndian: false, byteOrderMark: true, throwOnInvalidBytes: true);
    private static readonly Encoding BigUtf16 = new UnicodeEncoding(bigEndian: true, byteOrderMark: true, throwOnInvalidBytes: true);

    /// <summary>
    /// If the file contains text, the secret is that text in UTF-8, whatever encoding the editor used, without white space at the ends,
    /// such as a last line feed. Any other content is used byte by byte.
    /// </summary>
    public static ImmutableArray<byte> In(ReadOnlySpan<byte> file)
    {
        var encoding = file.StartsWith(LittleUtf16.Preamble) ? LittleUtf16 : file.StartsWith(BigUtf16.Preamble) ? BigUtf16 : Utf8;
        try
        {
            var text = encoding.GetString(file).TrimStart('\uFEFF').Trim();
            return text.Any(c => char.IsControl(c) && c is not ('\t' or '\r' or '\n')) ? [.. file] : [.. Encoding.UTF8.GetBytes(text)];
        }
        catch (DecoderFallbackException)
        {
            return [.. file];
        }
    }
}
