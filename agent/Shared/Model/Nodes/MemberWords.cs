using System.Globalization;

namespace MySqlHa.Model;

/// <summary>Finds the member that a user names, by number, name, address, link or id, or by the beginning of an id.</summary>
public static class MemberWords
{
    /// <summary>The member; null: there is none, or more than one, and then the text says why and lists them.</summary>
    public static (MemberView? Member, string Why) Find(ClusterView view, string text)
    {
        var place = NodeUrl.PlaceIn(text);
        var exact = view.Members.Where(m => Names(m).Contains(place, StringComparer.OrdinalIgnoreCase)).ToList();
        var meant = exact.Count > 0
            ? exact
            : [.. view.Members.Where(m => place.Length > 0 && m.Id.Hex.StartsWith(place, StringComparison.OrdinalIgnoreCase))];
        return meant switch
        {
            [var one] => (one, ""),
            [] => (null, $"no member matches '{text}'; choose one of {List(view.Members)}"),
            _ => (null, $"'{text}' matches more than one member; choose one of {List(meant)}"),
        };
    }

    private static IEnumerable<string> Names(MemberView m)
    {
        var host = m.Address.Host.Contains(':', StringComparison.Ordinal) ? $"[{m.Address.Host}]" : m.Address.Host;
        int[] ports = [m.Address.MysqlPort, m.Address.HttpPort, m.Address.RingPort];
        return ports.Select(port => string.Create(CultureInfo.InvariantCulture, $"{host}:{port}"))
            .Concat([m.Number.ToString(CultureInfo.InvariantCulture), m.Name, m.Address.Host, host, m.Id.Hex]);
    }

    private static string List(IEnumerable<MemberView> members) =>
        string.Join(", ", members.Select(m => $"{m.Number} ({m.Name}, {m.Address.Host}, {m.Id.Short})"));
}
