using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Administration;

/// <summary>
/// The state that each event's owner last gave it: a list of the events that were off, and the logged statements since. The statements may
/// begin earlier than the list, because one that is applied again changes nothing.
/// </summary>
internal sealed class EventStates
{
    private readonly bool _foldsSchemas;
    private readonly HashSet<TableName> _listed;
    private readonly Dictionary<TableName, EventState> _said = [];

    /// <param name="foldsSchemas">The case of a schema's name does not matter. That of an event's name never does.</param>
    public EventStates(IEnumerable<TableName> disabled, IEnumerable<EventStatement> statements, bool foldsSchemas)
    {
        _foldsSchemas = foldsSchemas;
        _listed = [.. disabled.Select(Key)];
        foreach (var statement in statements)
        {
            Apply(statement);
        }
    }

    public bool IsListed(TableName name) => _listed.Contains(Key(name));

    public bool IsInLog(TableName name) => _said.ContainsKey(Key(name));

    public EventState Of(TableName name) => _said.GetValueOrDefault(Key(name), IsListed(name) ? EventState.Disabled : EventState.Enabled);

    private void Apply(EventStatement statement)
    {
        var name = statement.NewName ?? statement.Event;
        var state = statement.State == EventState.Unchanged ? Of(statement.Event) : statement.State;
        if (Key(name) != Key(statement.Event))
        {
            // No event had the new name, so a list with that name was written after this statement.
            var isListedLater = statement.State == EventState.Unchanged && IsListed(name) && !IsInLog(name);
            state = isListedLater ? EventState.Disabled : state;
            _said[Key(statement.Event)] = EventState.Dropped;
        }

        _said[Key(name)] = state;
    }

    private TableName Key(TableName name) =>
        new(_foldsSchemas ? name.Schema.ToUpperInvariant() : name.Schema, name.Name.ToUpperInvariant());
}
