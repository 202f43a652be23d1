namespace MySqlHa.Model;

/// <summary>
/// Why a file could not be read or written, for a sentence that already names the file: without its path and without a full stop.
/// </summary>
public static class FileTrouble
{
    public static string Of(Exception e) => e switch
    {
        FileNotFoundException => "there is no such file",
        DirectoryNotFoundException => "there is no such folder",
        _ => PlainText.OneLine(e.Message).TrimEnd('.'),
    };
}
