using System.Text.RegularExpressions;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Replication;

internal static partial class ApplierMessage
{
    /// <summary>The table at which an applier stopped; null: the message does not tell.</summary>
    public static TableName? TableIn(string said) => FailedAt().Match(said) switch
    {
        { Success: false } => null,
        var found when found.Groups["query"].Success =>
            TableStatement.Read(found.Groups["schema"].Value, found.Groups["query"].Value)?.Table,
        var found => new TableName(found.Groups["schema"].Value, found.Groups["table"].Value),
    };

    // A name with a dot in it is ambiguous here, and does not match.
    [GeneratedRegex(@"\A[^;]*; (?:Could not execute \w+ event on table (?<schema>[^.;]+)\.(?<table>[^.;]+);"
        + @"|(?:Column [0-9]+ of table|Error executing row event: 'Table) '(?<schema>[^.']+)\.(?<table>[^.']+)'"
        + @"|Error '.*?' on query\. Default database: '(?<schema>[^']*)'\. Query: '(?<query>.*))", RegexOptions.Singleline)]
    private static partial Regex FailedAt();
}
