namespace MySqlHa.Model;

/// <summary>The routines, triggers and views of a server that use the state of their caller's session.</summary>
/// <param name="Version">Changes with the objects.</param>
/// <param name="Objects">Null: the asking proxy has this version already.</param>
public sealed record StoredCode(string Version, IReadOnlyList<CodeObject>? Objects);

/// <summary>How many statements a server has begun that can add stored code to its catalog, and that can remove some.</summary>
public sealed record CodeStatements(long Creating, long Removing);

/// <param name="Name">For a trigger, that of its table.</param>
/// <param name="Traits">With those of all objects that it uses.</param>
/// <param name="IdSources">It reads LAST_INSERT_ID() after these inserts.</param>
public sealed record CodeObject(string Schema, string Name, bool IsTrigger, SqlTraits Traits, IReadOnlyList<InsertTarget> IdSources);

/// <summary>An INSERT that adds a row or fails.</summary>
/// <param name="Given">The columns that get a value other than NULL or DEFAULT: their names, or # and their position from 1.</param>
public sealed record InsertTarget(string Schema, string Table, IReadOnlyList<string> Given);

/// <summary>The definition of a routine, trigger or view.</summary>
/// <param name="Name">For a trigger, that of its table.</param>
public sealed record StoredDefinition(string Schema, string Name, StoredKind Kind, string SqlMode, string Text);

public enum StoredKind
{
    Procedure,
    Function,
    Trigger,
    View,
}
