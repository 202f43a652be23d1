using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;

namespace MySqlHa.Model;

/// <summary>
/// Marks text of others within our sentences, such as MySQL's messages, output of operators' programs, or statements of sessions. It stands
/// between ‹ and ›, even in a sentence within a sentence, so that requests without a token can get the sentence without it.
/// </summary>
public static partial class Quoted
{
    private const string Hidden = "‹…›";

    /// <summary>The text in one line, between the marks.</summary>
    public static string Of(string words) => $"‹{PlainText.OneLine(words).Replace('‹', '<').Replace('›', '>')}›";

    /// <summary>
    /// The text without all marked parts. If the end of a marked part was cut off, everything after its first mark is left out.
    /// </summary>
    public static string Without(string text) => text.Contains('‹', StringComparison.Ordinal) ? Words().Replace(text, Hidden) : text;

    [GeneratedRegex("‹[^›]*(›|\\z)")]
    private static partial Regex Words();

    /// <summary>Writes each text of a JSON document without its marked parts.</summary>
    public sealed class LeftOut : JsonConverter<string>
    {
        public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => reader.GetString();

        public override string ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.GetString()!;

        public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) =>
            writer.WriteStringValue(Without(value));

        public override void WriteAsPropertyName(Utf8JsonWriter writer, string value, JsonSerializerOptions options) =>
            writer.WritePropertyName(value);
    }
}
