using System.Collections.Immutable;
using System.Text.Json;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>
/// Settings stored by SET PERSIST, in mysqld-auto.cnf in the data directory. The cluster's servers do not read them.
/// </summary>
public static class PersistedSettings
{
    public const string File = "mysqld-auto.cnf";

    /// <summary>Empty if the file is missing or invalid.</summary>
    public static ImmutableSortedDictionary<string, string> In(string directory)
    {
        try
        {
            return Of(System.IO.File.ReadAllBytes(Path.Combine(directory, File)));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException or InvalidOperationException)
        {
            return SettingValues.Empty;
        }
    }

    /// <summary>
    /// Throws <see cref="JsonException"/> for invalid JSON, and <see cref="InvalidOperationException"/> if a name is not valid text.
    /// </summary>
    internal static ImmutableSortedDictionary<string, string> Of(ReadOnlySpan<byte> file)
    {
        var reader = new Utf8JsonReader(file);
        using var document = JsonDocument.ParseValue(ref reader);
        return document.RootElement.ValueKind != JsonValueKind.Object ? SettingValues.Empty : SettingValues.Empty.SetItems(
            from kind in document.RootElement.EnumerateObject()
            where kind.Value.ValueKind == JsonValueKind.Object
            from setting in kind.Value.EnumerateObject()
            where setting.Value.ValueKind == JsonValueKind.Object
            select KeyValuePair.Create(setting.Name, setting.Value.TryGetProperty("Value", out var value) ? value.ToString() : ""));
    }
}
