using System.Globalization;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>The moment to which data is restored. All kinds are defined here.</summary>
public closed record RestorePoint
{
    public const string Allowed = "allowed: latest; "
        + "a time with its offset, like 2026-03-01T14:00:05Z or 2026-03-01T14:00:05.25+01:00; "
        + "one transaction, like 3e11fa47-71ca-11e1-9e33-c80aa9429562:23; a GTID set; "
        + "or a base copy, like 20260301T020003Z-5b1d9a0e, or its name";

    /// <summary>The end of the archive.</summary>
    public sealed record Latest : RestorePoint
    {
        public override string ToString() => "latest";
    }

    /// <summary>Everything in the log before the first transaction that was committed after this time.</summary>
    public sealed record AtTime(DateTimeOffset Time) : RestorePoint
    {
        public override string ToString() => TextOf(Time);
    }

    /// <summary>Everything up to one transaction, with or without this one.</summary>
    /// <param name="Source">"uuid" or "uuid:tag".</param>
    /// <param name="Number">The number within the source.</param>
    /// <param name="Before">True: the transaction itself is left out.</param>
    public sealed record AtTransaction(string Source, long Number, bool Before) : RestorePoint
    {
        public override string ToString() =>
            FormattableString.Invariant($"{(Before ? "before " : "")}{Source}:{Number}");
    }

    /// <summary>Exactly these transactions, which a server of the cluster had at some moment.</summary>
    public sealed record AtSet(GtidSet Transactions) : RestorePoint
    {
        /// <summary>A person gave the set, so it is refused if it leaves out transactions that later ones may depend on.</summary>
        public bool IsTyped { get; init; }

        public override string ToString() => RestorePlanner.Shortened(Transactions);
    }

    /// <summary>What one base copy holds, without any log.</summary>
    public sealed record AtCopy(string Id) : RestorePoint
    {
        public override string ToString() => Id;
    }

    /// <summary>The base copy with this name.</summary>
    public sealed record AtName(string Name) : RestorePoint
    {
        public override string ToString() => Name;
    }

    /// <summary>Formats a time with all digits that a binary log has, so that it can be entered as a restore point.</summary>
    public static string TextOf(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFF'Z'", CultureInfo.InvariantCulture);

    /// <summary>Parses a restore point. Returns null, and the reason, if the text is invalid.</summary>
    public static RestorePoint? Parse(string text, bool before, out string why)
    {
        var given = text.Trim().Trim('\'', '"');
        var point = Read(given, before);
        if (point is null)
        {
            var fault = TypedTime.LacksOffset(given)
                ? "lacks its offset from UTC, or Z"
                : "is not a restore point";
            why = $"'{PlainText.OneLine(text)}' {fault}; {Allowed}";
            return null;
        }

        var unfit = point switch
        {
            AtTransaction => null,
            AtSet => "a GTID set is not a transaction",
            AtCopy or AtName => "a base copy is not a transaction",
            AtTime => "a time is not a transaction, and already excludes later ones",
            Latest => "'latest' is not a transaction",
        };
        if (before && unfit is not null)
        {
            why = $"{unfit}; name the transaction to stop before";
            return null;
        }

        why = "";
        return point;
    }

    private static RestorePoint? Read(string text, bool before)
    {
        if (text.Equals("latest", StringComparison.OrdinalIgnoreCase))
        {
            return new Latest();
        }

        if (SetOf(text) is { IsEmpty: false } set)
        {
            var (source, number) = set.Each().First();
            return set.Count == 1
                ? new AtTransaction(source, number, before)
                : new AtSet(set) { IsTyped = true };
        }

        var isCopyId = text.Split('-') is [_, { Length: 8 } random]
            && random.All(char.IsAsciiHexDigitLower)
            && BaseCopies.TimeOf(text) is not null;
        if (isCopyId)
        {
            return new AtCopy(text);
        }

        if (CopyNames.IsValid(text))
        {
            return new AtName(text);
        }

        return TypedTime.Parse(text, DateTimeOffset.UtcNow) is { } time ? new AtTime(time) : null;
    }

    /// <summary>The client mysql prints the line breaks of a set as backslash and n.</summary>
    private static GtidSet? SetOf(string text)
    {
        try
        {
            return GtidSet.Parse(text.Replace("\\n", "", StringComparison.Ordinal));
        }
        catch (FormatException)
        {
            return null;
        }
    }
}
