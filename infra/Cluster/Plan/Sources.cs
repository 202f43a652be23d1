namespace MySqlHa.Infra.Plan;

/// <summary>The value of a key that says who may connect, such as sshFrom.</summary>
/// <param name="Groups">Ids of security groups.</param>
/// <param name="HasAuto">Whether the value has <see cref="Settings.Auto"/>.</param>
internal sealed record Sources(string Key, IReadOnlyList<Cidr> Ranges, IReadOnlyList<string> Groups, bool HasAuto)
{
    /// <summary>Only a key whose default is <see cref="Settings.Auto"/> allows that word.</summary>
    public static Sources Read(ValueReader read, ListKey key)
    {
        var takesAuto = key.Default.Contains(Settings.Auto);
        var allowed = $"a list of IPv4 ranges{(takesAuto ? " and auto" : "")}, like [\"198.51.100.0/24\"]";
        bool IsAuto(string text) => takesAuto && text == Settings.Auto;
        bool IsSource(string text) => IsAuto(text) || IsGroup(text) || Cidr.Parse(text) is not null;

        // People answer `pulumi new` with only commas between the entries.
        var bare = read.Raw(key)?.Split(',', StringSplitOptions.TrimEntries);
        var texts = bare?.All(IsSource) == true ? bare : read.List(key, allowed);
        foreach (var text in texts.Where(text => !IsSource(text)))
        {
            read.Refuse(key, $"'{text}'", $"use {allowed}, with no host bits set");
        }

        return new Sources(key, [.. texts.Select(Cidr.Parse).OfType<Cidr>()], [.. texts.Where(IsGroup).Distinct()], texts.Any(IsAuto));
    }

    private static bool IsGroup(string text) => ExistingReader.GroupPattern().IsMatch(text);
}
