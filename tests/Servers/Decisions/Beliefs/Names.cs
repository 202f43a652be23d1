using System.Text.RegularExpressions;
using MySqlHa.Model;

namespace MySqlHa.Tests.Servers.Beliefs;

/// <summary>Aliases for server_uuids that are the same on both sides: the node's number and a sequence letter.</summary>
internal sealed partial class Names
{
    private readonly Dictionary<string, string> _names = [];
    private readonly Dictionary<int, int> _count = [];

    public void Register(int node, string uuid)
    {
        if (uuid.Length > 0 && !_names.ContainsKey(uuid))
        {
            _names[uuid] = $"{node}{(char)('a' + _count.GetValueOrDefault(node))}";
            _count[node] = _count.GetValueOrDefault(node) + 1;
        }
    }

    public string Format(GtidSet set) =>
        string.Join(' ', Uuid().Replace(set.ToString(), m => _names.GetValueOrDefault(m.Value, "?"))
            .Split(',', StringSplitOptions.TrimEntries).Order(StringComparer.Ordinal));

    [GeneratedRegex("[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}")]
    private static partial Regex Uuid();
}
