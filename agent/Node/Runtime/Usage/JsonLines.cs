using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace MySqlHa.Runtime;

/// <summary>Files with one line of JSON for each item.</summary>
internal static class JsonLines
{
    /// <summary>The line break comes first, so that a torn line does not spoil the next one.</summary>
    public static byte[] Of<T>(IEnumerable<T> items, JsonTypeInfo<T> type) =>
        Encoding.UTF8.GetBytes(string.Concat(items.Select(item => "\n" + JsonSerializer.Serialize(item, type))));

    /// <summary>Null stands for a line that is empty or damaged. A missing file has no lines.</summary>
    public static IEnumerable<T?> Read<T>(string path, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return File.ReadLines(path).Select(line => Parse(line, type));
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return [];
        }
    }

    private static T? Parse<T>(string line, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return line.Length > 0 ? JsonSerializer.Deserialize(line, type) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
