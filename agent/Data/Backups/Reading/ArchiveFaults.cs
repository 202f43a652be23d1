namespace MySqlHa.Backups;

/// <summary>
/// Describes what is missing or damaged in an archive. Most of these texts are appended to a sentence: they are empty, or begin with a full
/// stop.
/// </summary>
internal sealed class ArchiveFaults(Archive archive)
{
    /// <summary>The maximum number of faults that a message names.</summary>
    private const int Limit = 3;

    private IEnumerable<StoredCopy> BrokenCopies => archive.Copies.Where(c => !c.MissingParts.IsEmpty);

    /// <summary>Returns all faults, as whole sentences.</summary>
    public IEnumerable<string> All() => [.. BrokenCopies.Select(PartsOf), .. archive.Unusable.Select(u => u.Why)];

    /// <summary>Describes unusable log objects that are newer than all usable ones; null: there are none.</summary>
    public string? AtEnd()
    {
        var last = archive.Log.Select(o => o.Name).Max(StringComparer.Ordinal);
        var lost = archive.Unusable.Where(u => ObjectNames.ReadLog(u.Name) is not null && string.CompareOrdinal(u.Name, last) > 0);
        return string.Join("; ", lost.Take(Limit).Select(u => u.Why)) is { Length: > 0 } text ? text : null;
    }

    /// <summary>Names log objects that are missing or unusable, so that an operator can look for them.</summary>
    public string Gaps(IEnumerable<string> missingNames)
    {
        var names = missingNames.Except(archive.Unusable.Select(u => u.Name)).Take(Limit + 1).ToList();
        var more = names.Count > Limit ? " and others" : "";
        return (names.Count == 0 ? "" : $". There is no {string.Join(", ", names.Take(Limit))}{more}") + Unusable(ObjectNames.Logs);
    }

    public string Unusable(string prefix) =>
        string.Concat(
            archive.Unusable.Where(u => u.Name.StartsWith(prefix, StringComparison.Ordinal)).Take(Limit).Select(u => $". {u.Why}"));

    /// <summary>Names base copies that lack a part.</summary>
    public string Broken() => string.Concat(BrokenCopies.Take(Limit).Select(c => $". {PartsOf(c)}"));

    private static string PartsOf(StoredCopy copy) =>
        $"The base copy {copy.Id} cannot be used: {ObjectNames.Part(copy.Id, copy.MissingParts[0])}"
        + (copy.MissingParts.Length > 1 ? $" and {copy.MissingParts.Length - 1} more parts are missing or damaged"
            : " is missing or damaged");
}
