using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>Finds out whether the machine needs a reboot, and since when.</summary>
/// <param name="flag">The file that packages of Debian and Ubuntu create to ask for a reboot.</param>
/// <param name="mark">
/// A file that holds the boot id, and whose time is the beginning of the need. Each further update touches the flag again, and a replaced
/// library has no time at all.
/// </param>
internal sealed class PendingUpdates(string flag, string mark, string bootId)
{
    private const int MostNamed = 5;
    private const int LongestText = 400;
    private int _looks;

    /// <param name="outdated">Says which processes run on replaced files.</param>
    public RebootNeed? Find(IEnumerable<string> outdated, DateTimeOffset now)
    {
        var isFlagged = File.Exists(flag);
        var causes = isFlagged ? outdated.Prepend(Packages()) : outdated;
        var why = PlainText.OneLine(string.Join("; ", causes));
        _looks++;
        if (why.Length == 0)
        {
            // At the first look, the session proxy has not reported to this agent yet.
            if (_looks > 1)
            {
                File.Delete(mark);
            }

            return null;
        }

        var isMarked = File.Exists(mark) && File.ReadAllText(mark) == bootId;
        if (!isMarked)
        {
            File.WriteAllText(mark, bootId);
            File.SetLastWriteTimeUtc(mark, isFlagged ? File.GetLastWriteTimeUtc(flag) : now.UtcDateTime);
        }

        return new RebootNeed(File.GetLastWriteTimeUtc(mark), why[..Math.Min(why.Length, LongestText)]);
    }

    private string Packages()
    {
        List<string> names = [];
        try
        {
            names.AddRange(File.ReadLines(flag + ".pkgs").Where(line => line.Length > 0).Distinct());
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The list is optional.
        }

        var more = names.Count > MostNamed ? " and others" : "";
        return names.Count == 0 ? "updates of the system" : $"updates of {string.Join(", ", names.Take(MostNamed))}{more}";
    }
}
