using System.Text;
using System.Text.RegularExpressions;
using MySqlHa.Model;
using MySqlHa.Packets;
using static MySqlHa.Importing.ServerErrors;

namespace MySqlHa.Importing;

/// <summary>Explains the server's errors.</summary>
internal static partial class Remedies
{
    /// <summary>In an error packet: after its marker, the number, '#' and the SQLSTATE.</summary>
    private const int MessageAt = 1 + 2 + 1 + 5;

    public static ImportException Uncertain(Place place) => new(
        place, "the connection to the leader was lost, and this statement cannot be repeated safely; import the dump again")
    {
        IsUncertain = true,
    };

    public static ImportException For(SqlError error, Place place)
    {
        var message = Encoding.UTF8.GetString(error.WithState().Payload[MessageAt..]);
        var remedy = Remedy(error.Number);

        // MySQL tells the place of a syntax error only in its text.
        if (error.Number == Syntax && Near().Match(message) is { Success: true } near)
        {
            if (place.LastLine == 0)
            {
                var line = int.Parse(near.Groups[2].ValueSpan, provider: null);
                place = place with { Line = place.Line + line - 1 };
            }

            var sql = near.Groups[1].Value;
            message = $"syntax error near '{sql}'";
            remedy = RemedyForDialect(sql) ?? remedy;
        }

        return new ImportException(place, $"error {error.Number} {Quoted.Of(message)}; {remedy}");
    }

    /// <param name="sql">The dump's line, from the syntax error on.</param>
    private static string? RemedyForDialect(string sql)
    {
        if (sql.StartsWith("SEQUENCE", StringComparison.OrdinalIgnoreCase))
        {
            return "MySQL has no sequences: use AUTO_INCREMENT";
        }

        if (sql.Contains("VERSIONING", StringComparison.OrdinalIgnoreCase))
        {
            return "MySQL keeps no old rows: remove the clause";
        }

        return sql.StartsWith('"')
            ? "put names in backticks, or set the SQL mode ANSI_QUOTES"
            : null;
    }

    private static string Remedy(int number) => number switch
    {
        Syntax => "write it as MySQL 8.4 does, and put names that are reserved words in backticks",
        Duplicate => "remove one of the rows, or give the column a collation that tells them apart",
        SqlError.AccessDenied => "check --user and --password-file",
        SqlError.TooManyConnections => "pass fewer --jobs",
        SchemaDenied or TableDenied or PrivilegeNeeded => "use an account that has this right, or remove the statement",
        NoSchemaSelected => "pass --schema NAME",
        InvalidDefault or BlobWithDefault or FunctionInDefault => "change the column's default, or remove it",
        KeyTooLong or BlobKeyWithoutLength or IndexColumnTooLong => "index only a prefix of the column, like name(191)",
        AutoIncrementWithoutKey =>
            "InnoDB numbers rows for the whole table, not for each group: add a key that begins with the AUTO_INCREMENT column",
        TableFull => "make room on the leader's disk",
        UnknownCharacterSet or UnknownCollation => "replace it by one that SHOW COLLATION lists",
        RowTooLarge => "change long VARCHAR columns to TEXT, and use ROW_FORMAT=DYNAMIC",
        NullNotAllowed or OutOfRange or Truncated or WrongValue or WrongValueForColumn or DataTooLong =>
            "the column cannot hold this value unchanged: correct the value or the column",
        UnknownVariable or WrongValueForVariable or UnknownTimeZone => "correct the setting, or remove it",
        UnknownRoutine => "replace the function by one of MySQL, or make the dump with --routines",
        _ => "correct the statement in the dump, or the object on the old server",
    };

    [GeneratedRegex(@"(?s)near '([^\r\n]*).*' at line ([0-9]{1,9})$")]
    private static partial Regex Near();
}
