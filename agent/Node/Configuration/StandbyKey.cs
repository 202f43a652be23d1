using System.Diagnostics.CodeAnalysis;
using MySqlHa.Backups;
using MySqlHa.Model;

namespace MySqlHa.Configuration;

/// <summary>Reads and checks the key <c>standby-of</c> of agent.yaml.</summary>
public static class StandbyKey
{
    private const string Name = "standby-of";
    private const string Allowed = "auto, or the id of the primary cluster, of which the first 8 digits are enough";

    /// <summary>Whether the text is a cluster's id, or enough of its beginning.</summary>
    public static bool IsClusterId(string text) => text.Length >= 8 && ClusterIdPrefix.IsValid(text);

    /// <summary>Null: the key is missing, or its value is invalid.</summary>
    internal static string? Read(OptionsReader read, bool adopts)
    {
        if (read.Optional<string?>(Name, TryPrimary, Allowed, null) is not { } primary)
        {
            return null;
        }

        if (!read.Has("backup"))
        {
            read.Refuse(
                Name, "needs the key 'backup', because a standby follows the primary's backups",
                "this key together with the primary's backup.to and backup.key");
        }

        if (adopts)
        {
            read.Refuse(Name, "cannot be combined with 'adopt', because a standby begins empty", "only one of the two keys");
        }

        return primary;
    }

    private static bool TryPrimary(string text, [MaybeNullWhen(false)] out string? value)
    {
        value = text;
        return text == PrimarySearch.Auto || IsClusterId(text);
    }
}
