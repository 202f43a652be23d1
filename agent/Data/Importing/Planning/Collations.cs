namespace MySqlHa.Importing;

/// <summary>Replaces MariaDB's collations by the nearest ones of MySQL. Those for one language are left to the user.</summary>
internal static class Collations
{
    public static string Adapt(string name, Place place, Plan plan)
    {
        var nearest = Nearest(name);
        if (nearest is not null)
        {
            plan.Adapted.Add(place, $"the collation {name} becomes {nearest}");
        }

        // Only this one is the same under another name.
        if (nearest is not (null or "utf8mb4_0900_bin"))
        {
            plan.Differences.Add(place, $"MySQL lacks the collation {name}, so some texts may sort or compare differently");
        }

        return nearest ?? name;
    }

    public static void Adapt(Tokens t, Plan plan)
    {
        for (var at = t.Find("COLLATE"); at < t.Count; at = t.Find("COLLATE", at + 1))
        {
            var value = t.Skip(at + 1, "=");
            if (Nearest(t.Lower(value)) is not null)
            {
                t.Replace(value, " " + Adapt(t.Lower(value), t.PlaceOf(at), plan));
            }
        }
    }

    private static string? Nearest(string name) => name.Split('_', 2) switch
    {
        [("utf8mb4" or "utf8mb3") and var set, "uca1400_ai_ci"] => $"{set}_unicode_520_ci",
        ["utf8mb4", "uca1400_as_cs" or "uca1400_nopad_as_cs"] => "utf8mb4_0900_as_cs",
        ["utf8mb4", "uca1400_as_ci" or "uca1400_nopad_as_ci"] => "utf8mb4_0900_as_ci",
        ["utf8mb4", "uca1400_nopad_ai_ci" or "unicode_nopad_ci" or "unicode_520_nopad_ci"] => "utf8mb4_0900_ai_ci",
        ["utf8mb4", "nopad_bin"] => "utf8mb4_0900_bin",
        ["utf8mb3", "uca1400_as_cs"] => "utf8mb3_bin",
        _ => null,
    };
}
