using System.Globalization;

namespace MySqlHa.Backups;

/// <summary>The names of objects, below the cluster's prefix. Numbers have a fixed width, so that names sort by number.</summary>
internal static class ObjectNames
{
    public const string Logs = "log/";
    public const string Copies = "base/";
    public const string Proofs = "proof/";

    /// <summary>Transactions that members supply to a leader whose own log lacks them; see <see cref="LogFill"/>.</summary>
    public const string Fills = "fill/";

    /// <summary>'suspect/NAME' is an empty object that makes every reader examine the object NAME.</summary>
    public const string Suspects = "suspect/";

    /// <summary>See <see cref="ApplierStop"/>.</summary>
    public const string Stops = "stop/";

    /// <summary>See <see cref="PrimaryTermLog"/>.</summary>
    public const string Turns = "turn/";

    /// <summary>See <see cref="NoteBoard"/>.</summary>
    public const string Notes = "note/";

    /// <summary>See <see cref="Inventory"/>.</summary>
    public const string Kept = "kept/";

    public static string Turn(long number) =>
        string.Create(CultureInfo.InvariantCulture, $"{Turns}{number:D10}");

    public static string Note(long number) =>
        string.Create(CultureInfo.InvariantCulture, $"{Notes}{number:D10}");

    public static string Log(long epoch, long number) =>
        string.Create(CultureInfo.InvariantCulture, $"{Logs}{epoch:D10}/{number:D10}");

    /// <summary>Returns null if this is not the name of a log object.</summary>
    public static (long Epoch, long Number)? ReadLog(string name)
    {
        if (!name.StartsWith(Logs, StringComparison.Ordinal))
        {
            return null;
        }

        var parts = name[Logs.Length..].Split('/');
        return parts.Length == 2 && NumberOf(parts[0]) is { } epoch && NumberOf(parts[1]) is { } number
            ? (epoch, number)
            : null;

        static long? NumberOf(string digits) => digits.Length == 10
            && long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var value)
            ? value
            : null;
    }

    /// <summary>The prefix of the objects that members supply to the leader of this epoch.</summary>
    public static string FillsOf(long epoch) =>
        string.Create(CultureInfo.InvariantCulture, $"{Fills}{epoch:D10}/");

    /// <param name="epoch">The epoch of the leader that asks.</param>
    /// <param name="run">The id of one member's answer.</param>
    /// <param name="number">Counts the objects of the answer, in the order of the member's log.</param>
    public static string Fill(long epoch, string run, long number) =>
        string.Create(CultureInfo.InvariantCulture, $"{FillsOf(epoch)}{run}/{number:D10}");

    public static string Manifest(string copy) => $"{Copies}{copy}/manifest";

    public static string Part(string copy, int number) =>
        string.Create(CultureInfo.InvariantCulture, $"{Copies}{copy}/{number:D8}");
}
