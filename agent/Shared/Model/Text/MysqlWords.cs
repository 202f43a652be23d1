using System.Globalization;
using System.Text.RegularExpressions;

namespace MySqlHa.Model;

/// <summary>
/// Removes users' data from MySQL's error messages. An applier's message quotes keys of rows and whole statements, with customers' names
/// and password hashes. Cutting parts out would not be safe, so only the error number and the place are kept, and the full text stays in
/// mysqld's own log.
/// </summary>
public static partial class MysqlWords
{
    /// <summary>The text between the error of a statement and the statement.</summary>
    private const string OfStatement = "' on query. Default database";

    private static readonly Dictionary<int, string> Meanings = new()
    {
        [1007] = "the schema exists already",
        [1008] = "there is no such schema",
        [1021] = "the disk is full",
        [1032] = "the row is not there",
        [1049] = "there is no such schema",
        [1050] = "the table exists already",
        [1051] = "there is no such table",
        [1054] = "there is no such column",
        [1060] = "the column exists already",
        [1061] = "the index exists already",
        [1062] = "a row with this key exists already",
        [1091] = "there is no such column or index",
        [1114] = "the table is full",
        [1146] = "there is no such table",
        [1205] = "a lock was not released in time",
        [1213] = "a deadlock",
        [1396] = "an account is there already, or is not there",
        [1397] = "there is no such XA transaction",
        [1451] = "other rows refer to the row",
        [1452] = "the row that it refers to is not there",
        [13121] = "the relay log cannot be read",
        [13146] = "a column has another type here",
    };

    /// <summary>Describes an applier's error: its number, meaning, table and transaction.</summary>
    public static string OfApplier(int number, string said)
    {
        var place = Table().Match(said) is { Success: true } table ? $" on table {table.Groups["name"].Value}" : "";
        var transaction = Transaction().Match(said) is { Success: true } named ? $", in transaction {named.Groups["gtid"].Value}" : "";
        var meaning = Meanings.TryGetValue(number, out var known) ? $" ({known})" : "";
        return number == 0 && said.Length == 0 ? "" : $"MySQL's error {number}{meaning}{place}{transaction}";
    }

    /// <summary>
    /// Replaces applier errors within a text by the result of <see cref="OfApplier"/>. Early versions stored them in full.
    /// </summary>
    public static string WithoutRows(string text)
    {
        var begin = Carrier().Match(text) is { Success: true } carrier ? carrier.Index : text.Length;
        if (text.IndexOf(OfStatement, StringComparison.Ordinal) is > 0 and var end
            && text.IndexOf("Error '", 0, end, StringComparison.Ordinal) is >= 0 and var error)
        {
            begin = Math.Min(begin, error);
        }

        if (begin == text.Length)
        {
            return text;
        }

        var said = text[begin..];
        var number = Number().Match(said) is { Success: true } code
            && int.TryParse(code.Groups["number"].Value, NumberStyles.None, CultureInfo.InvariantCulture, out var read) ? read : 0;
        return text[..begin] + OfApplier(number, said);
    }

    /// <summary>
    /// A line of mysqld's log, without its time. Its label is kept. Of sentences that may contain data, only the beginning is kept.
    /// </summary>
    public static string OfLog(string line)
    {
        var plain = WithoutRows(line);
        return Data().Match(plain) is { Success: true } data ? $"{plain[..data.Index].TrimEnd(' ', ':', ',', '\'')} …" : plain;
    }

    // Beginnings of messages that no users' data can precede.
    [GeneratedRegex(@"Worker [0-9]+ failed executing transaction |Coordinator stopped because |Could not execute \w+ event on table |"
        + @"Error in \w+ event: |Column [0-9]+ of table ")]
    private static partial Regex Carrier();

    [GeneratedRegex(@"\A(?:Worker [0-9]+ failed executing transaction '[^']*' at (?:source |master )?log [^,;]*, end_log_pos [0-9]+; )?"
        + @"(?:Could not execute \w+ event on table (?<name>[\w$.-]{1,130});"
        + @"|Column [0-9]+ of table '(?<name>[\w$.-]{1,130})' cannot be converted)")]
    private static partial Regex Table();

    [GeneratedRegex(@"\A[^;']*transaction '(?<gtid>[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}(:[a-z0-9_]{1,32})?:[0-9]+)'")]
    private static partial Regex Transaction();

    [GeneratedRegex(@"Error_code: (MY-)?0*(?<number>[1-9][0-9]{0,5})")]
    private static partial Regex Number();

    // An event's error, a message that had no client to go to, a statement or what is wrong in it, a record as InnoDB prints it.
    [GeneratedRegex(@"(?<=Event Scheduler: \[[^\]]*\]\[[^\]]*\]).|(?<=error-log instead: MY-[0-9]+) |\b[Qq]uery(?: \(\w+\))?: "
        + @"|(?<=syntax to use near ).|\b(?:TUPLE|RECORD) ?\(|\bPHYSICAL RECORD")]
    private static partial Regex Data();
}
