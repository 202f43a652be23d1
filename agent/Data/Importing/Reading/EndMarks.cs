using System.Text;

namespace MySqlHa.Importing;

/// <summary>Notices a file that was cut off between two statements: what its beginning opens, its end has to close.</summary>
internal sealed class EndMarks
{
    private const string LastLine = "the line '-- Dump completed'";
    private readonly List<string> _missing = [];
    private bool _restoresSettings = true;

    /// <summary>The file has a mark by which a cut would be noticed.</summary>
    public bool AreKnown { get; private set; }

    public void See(Statement comment)
    {
        if (comment.Place.Line == 1 && comment.Text.Span.TrimEnd((byte)'\r').Contains((byte)'\r'))
        {
            throw new ImportException(
                comment.Place,
                "a line ends with CR alone, so this comment hides what follows; use LF or CRLF");
        }

        var text = Encoding.Latin1.GetString(
            comment.Text.Span[..Math.Min(comment.Text.Length, 40)]);
        bool Begins(string words) => text.StartsWith(words, StringComparison.Ordinal);
        if (Begins("-- MySQL dump 1") || Begins("-- MariaDB dump 1"))
        {
            AreKnown = true;
            _missing.Add(LastLine); // once for each of several dumps in one file
        }
        else if (Begins("-- Dump completed"))
        {
            _ = _missing.Remove(LastLine);
            _ = _missing.RemoveAll(mark => mark != LastLine);
        }

        _restoresSettings &= !Begins("-- version 2.") && !Begins("-- version 3."); // of phpMyAdmin
    }

    public void Setting(string name, bool isSaved)
    {
        if (_restoresSettings && name is "old_sql_mode" or "old_character_set_client")
        {
            AreKnown = true;
            Expect($"the statement that restores @{name.ToUpperInvariant()}", isSaved);
        }
    }

    public void Expect(string mark, bool isOpen)
    {
        _ = _missing.Remove(mark);
        if (isOpen)
        {
            _missing.Add(mark);
        }
    }

    public void RequireAll(Place end)
    {
        if (_missing.Count > 0)
        {
            throw new ImportException(
                end,
                $"the dump is cut off: it lacks {_missing[0]}; copy or make it again, or append {LastLine} if a part is all you want");
        }
    }
}
