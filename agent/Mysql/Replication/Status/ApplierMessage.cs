using System.Text.RegularExpressions;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Replication;

internal static partial class ApplierMessage
{
    /// <summary>The table at which an applier stopped; null: the message does not tell.</summary>
    public static TableName? TableIn(string said)
    {
        var found = FailedAt().Match(said);
        if (!found.Success)
        {
            return null;
        }

        var schema = found.Groups["schema"].Value;
        return found.Groups["query"] is { Success: true } query
            ? TableStatement.Read(schema, query.Value)?.Table
            : new TableName(schema, found.Groups["table"].Value);
    }

    // A name with a dot in it is ambiguous here, and does not match.
    [GeneratedRegex(@"\A[^;]*; (?:Could not execute \w+ event on table (?<schema>[^.;]+)\.(?<table>[^.;]+);"
        + @"|(?:Column [0-9]+ of table|Error executing row event: 'Table) '(?<schema>[^.']+)\.(?<table>[^.']+)'"
        + @"|Error '.*?' on query\. Default database: '(?<schema>[^']*)'\. Query: '(?<query>.*))", RegexOptions.Singleline)]
    private static partial Regex FailedAt();
}
