namespace MySqlHa.Model;

/// <summary>Identifies the time zone files of a machine.</summary>
/// <param name="Release">Of tzdata, like 2026a; empty: unknown.</param>
/// <param name="Stamp">A hash of the release and the files' names. It is equal on machines with the same packages.</param>
public sealed record ZoneFiles(string Release, string Stamp)
{
    public bool IsNewerThan(string release) => string.CompareOrdinal(Release, release) > 0;
}
