using System.Text.Json;

namespace MySqlHa.Supervision;

/// <summary>
/// Settings stored by SET PERSIST, in mysqld-auto.cnf in the data directory. The cluster's servers do not read them.
/// </summary>
public static class PersistedSettings
{
    public const string File = "mysqld-auto.cnf";

    /// <summary>The names of the settings, sorted; empty if the file is missing or invalid.</summary>
    public static IReadOnlyList<string> NamesIn(string directory)
    {
        try
        {
            return NamesOf(System.IO.File.ReadAllBytes(Path.Combine(directory, File)));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException or InvalidOperationException)
        {
            return [];
        }
    }

    /// <summary>
    /// Throws <see cref="JsonException"/> for invalid JSON, and <see cref="InvalidOperationException"/> if a name is not valid text.
    /// </summary>
    internal static IReadOnlyList<string> NamesOf(ReadOnlySpan<byte> file)
    {
        var reader = new Utf8JsonReader(file);
        using var document = JsonDocument.ParseValue(ref reader);
        return document.RootElement.ValueKind != JsonValueKind.Object ? [] :
        [
            .. from kind in document.RootElement.EnumerateObject()
               where kind.Value.ValueKind == JsonValueKind.Object
               from setting in kind.Value.EnumerateObject()
               where setting.Value.ValueKind == JsonValueKind.Object
               orderby setting.Name
               select setting.Name,
        ];
    }
}
