namespace MySqlHa.Tables;

/// <summary>
/// MySQL shows the text of each running statement to accounts with PROCESS, also to those that may read no table. So a statement with
/// values of rows begins with a comment that fills all these views. Prepared statements would not help: they are shown with their values.
/// </summary>
public static class HiddenValues
{
    /// <summary>information_schema.PROCESSLIST shows this many bytes, and the other tables fewer.</summary>
    private const int LongestShown = 65_535;

    /// <summary>SHOW FULL PROCESSLIST has no such limit, but ends at a zero byte.</summary>
    private static readonly string Comment = "/* mysqlha reads or copies rows, and hides their values\0".PadRight(LongestShown) + "*/ ";

    /// <summary>The number of bytes that it adds to a statement.</summary>
    public static int Length => Comment.Length;

    public static string In(string statement) => Comment + statement;
}
