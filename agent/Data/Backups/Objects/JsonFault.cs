using System.Text.Json;
using MySqlHa.Model;

namespace MySqlHa.Backups;

internal static class JsonFault
{
    /// <summary>
    /// Says where an object cannot be read, to be appended to a sentence; empty: unknown. The exception's own message may quote the
    /// content, and a note contains a password.
    /// </summary>
    public static string PlaceOf(Exception e) => e is JsonException { Path: { } path } json
        ? $" (at {PlainText.OneLine(path)}, byte {json.BytePositionInLine})"
        : "";
}
