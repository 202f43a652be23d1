using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Backups;

/// <summary>Judges the DDL that follows the chosen changes. It gets the statements in the order of the log.</summary>
internal sealed class LaterDdl
{
    /// <summary>Tables and schemas that were created after the last change that may have cascaded. A schema has an empty name.</summary>
    private readonly HashSet<TableName> _created = [];

    /// <summary>A chosen change may have been passed on by a foreign key.</summary>
    public bool MayHaveCascaded { get; private set; }

    public void NoteCascade()
    {
        MayHaveCascaded = true;
        _created.Clear();
    }

    /// <summary>Null: the statement is no obstacle.</summary>
    /// <param name="tables">The tables with chosen changes so far.</param>
    public NotReversibleException? Judge(LoggedTransaction by, LoggedStatement statement, IEnumerable<TableName> tables)
    {
        if (tables.FirstOrDefault(statement.Alters) is { } altered)
        {
            return new($"{altered} was altered since, by {by.Gtid}: {Quoted.Of(statement.Shown(100))}", []);
        }

        var dropsConstraint = statement.Ddl is { DropsConstraint: true };
        var mayDropCascade = dropsConstraint || statement.DropsSchema || statement.Ddl is { Verb: "DROP TABLE" };
        var old = (statement.Ddl?.Tables ?? [statement.Target]).Where(table => !IsNew(table)).ToList();
        if (MayHaveCascaded && mayDropCascade && old is [var first, ..])
        {
            var name = first.Name.Length > 0 ? $"{first}" : $"the schema {Quoted.Of(first.Schema)}";
            var what = dropsConstraint ? "has lost a constraint" : "was dropped";

            // The table may have had another name, and children of its own.
            return new($"{name} {what} since, by {by.Gtid}, so a cascade to its rows cannot be ruled out", old.Select(SchemaOf));
        }

        var creates = statement.Tokens[0] == "CREATE" && !statement.Tokens.Has("EXISTS");
        if (creates && (statement.Kind == StatementKind.Schema || statement.Ddl is { Verb: "CREATE TABLE" }))
        {
            _ = _created.Add(statement.Target);
        }

        var renamed = statement.Ddl?.NewNames ?? [];
        _created.ExceptWith([.. renamed, .. renamed.Select(SchemaOf)]);
        return null;
    }

    private static TableName SchemaOf(TableName table) => table with { Name = "" };

    private bool IsNew(TableName table) => _created.Contains(table) || _created.Contains(SchemaOf(table));
}
