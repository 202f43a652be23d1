namespace MySqlHa.Backups;

/// <summary>
/// Describes what is missing or damaged in an archive. Most of these texts are appended to a sentence: they are empty, or begin with a full
/// stop.
/// </summary>
internal sealed class ArchiveFaults(Archive archive)
{
    /// <summary>The maximum number of faults that a message names.</summary>
    private const int Limit = 3;

    private IEnumerable<StoredCopy> BrokenCopies =>
        archive.Copies.Where(c => !c.MissingParts.IsEmpty);

    /// <summary>Returns all faults, as whole sentences.</summary>
    public IEnumerable<string> All() =>
        [.. BrokenCopies.Select(PartsOf), .. archive.Unusable.Select(u => u.Why)];

    /// <summary>Describes unusable log objects that are newer than all usable ones; null: there are none.</summary>
    public string? AtEnd()
    {
        var last = archive.Log.Select(o => o.Name).Max(StringComparer.Ordinal);
        var lost = archive.Unusable
            .Where(one => ObjectNames.ReadLog(one.Name) is not null)
            .Where(one => string.CompareOrdinal(one.Name, last) > 0);
        var text = string.Join("; ", lost.Take(Limit).Select(one => one.Why));
        return text.Length > 0 ? text : null;
    }

    /// <summary>Names log objects that are missing or unusable, so that an operator can look for them.</summary>
    public string Gaps(IEnumerable<string> missingNames)
    {
        var unusable = archive.Unusable.Select(one => one.Name);
        var names = missingNames.Except(unusable).Take(Limit + 1).ToList();
        var more = names.Count > Limit ? " and others" : "";
        var listed = string.Join(", ", names.Take(Limit));
        var absent = names.Count == 0 ? "" : $". There is no {listed}{more}";
        return absent + Unusable(ObjectNames.Logs);
    }

    public string Unusable(string prefix)
    {
        var below = archive.Unusable.Where(u => u.Name.StartsWith(prefix, StringComparison.Ordinal));
        return string.Concat(below.Take(Limit).Select(u => $". {u.Why}"));
    }

    /// <summary>Names base copies that lack a part.</summary>
    public string Broken() =>
        string.Concat(BrokenCopies.Take(Limit).Select(c => $". {PartsOf(c)}"));

    private static string PartsOf(StoredCopy copy)
    {
        var first = ObjectNames.Part(copy.Id, copy.MissingParts[0]);
        var more = copy.MissingParts.Length - 1;
        var parts = more > 0 ? $"{first} and {more} more parts are" : $"{first} is";
        return $"The base copy {copy.Id} cannot be used: {parts} missing or damaged";
    }
}
