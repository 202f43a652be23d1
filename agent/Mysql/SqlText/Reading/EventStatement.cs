using MySqlHa.Model;

namespace MySqlHa.SqlText;

/// <summary>The state that a statement gives to a scheduled event.</summary>
public enum EventState
{
    /// <summary>An ALTER that names no state.</summary>
    Unchanged,
    Enabled,
    Disabled,

    /// <summary>DISABLE ON REPLICA, which a replica prints for every event.</summary>
    DisabledOnReplica,
    Dropped,
}

/// <summary>A CREATE, ALTER or DROP of a scheduled event.</summary>
public sealed record EventStatement(TableName Event, EventState State)
{
    /// <summary>Null: the event keeps its name.</summary>
    public TableName? NewName { get; init; }

    /// <summary>It is a CREATE … IF NOT EXISTS.</summary>
    public bool KeepsExisting { get; init; }

    /// <summary>The position of ENABLE or DISABLE; 0: there is neither.</summary>
    public int StateAt { get; init; }

    /// <summary>The position of DO, or else the number of tokens.</summary>
    public int BodyAt { get; init; }

    /// <summary>Null: the statement is about something else.</summary>
    /// <param name="schema">The session's default schema.</param>
    public static EventStatement? Read(string schema, SqlTokens t)
    {
        var noun = NounAt(t);
        var at = t[noun + 1] == "IF" ? t.Skip(noun + 2, "NOT", "EXISTS") : noun + 1;
        if (t[0] is not ("CREATE" or "ALTER" or "DROP") || t[noun] != "EVENT" || !t.IsName(at))
        {
            return null;
        }

        var usual = t[0] switch { "CREATE" => EventState.Enabled, "DROP" => EventState.Dropped, _ => EventState.Unchanged };
        var found = new EventStatement(TableStatement.NameAt(t, at, schema), usual) { KeepsExisting = t[0] == "CREATE" && at > noun + 1 };
        for (at = AfterName(t, at); at < t.Count && (t[at], t.Depth(at)) != ("DO", 0); at++)
        {
            if (t[at] == "RENAME" && t[at + 1] == "TO")
            {
                found = found with { NewName = TableStatement.NameAt(t, at + 2, schema) };
                at = AfterName(t, at + 2) - 1;
            }
            else if (t[at] is "ENABLE" or "DISABLE" && t.Depth(at) == 0)
            {
                var off = t[at + 1] == "ON" ? EventState.DisabledOnReplica : EventState.Disabled;
                found = found with { State = t[at] == "ENABLE" ? EventState.Enabled : off, StateAt = at };
            }
        }

        return found with { BodyAt = Math.Min(at, t.Count) };
    }

    private static int AfterName(SqlTokens t, int name) => t[name + 1] == "." ? name + 3 : name + 1;

    /// <summary>The word that says what is defined. A definer's user or host may be such a word too.</summary>
    private static int NounAt(SqlTokens t)
    {
        if (t[1] != "DEFINER")
        {
            return 1;
        }

        var at = 4;
        while (at < t.Count && (t[at] is not ("EVENT" or "VIEW" or "TRIGGER" or "PROCEDURE" or "FUNCTION") || t.Raw(at - 1) == "@"))
        {
            at++;
        }

        return at;
    }
}
