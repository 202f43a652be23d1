using System.Globalization;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>The name that keeps a base copy.</summary>
/// <param name="Until">Null: until it is deleted.</param>
public sealed record CopyName(string Name, DateTimeOffset? Until)
{
    private const string Format = "yyyyMMdd'T'HHmmss'Z'";
    private const string Forever = "always";

    /// <summary>The last part of its entry in the <see cref="Inventory"/>.</summary>
    internal string Entry => $"name.{Until?.UtcDateTime.ToString(Format, CultureInfo.InvariantCulture) ?? Forever}.{Name}.entry";

    /// <summary>Null: the entry is no name.</summary>
    internal static CopyName? Of(string entry)
    {
        if (entry.Split('.') is not ["name", var until, .. var parts, "entry"])
        {
            return null;
        }

        var name = new CopyName(string.Join('.', parts), BaseCopies.TimeOf(until));
        return CopyNames.IsValid(name.Name) && name.Entry == entry ? name : null;
    }
}
