namespace MySqlHa.Model;

/// <summary>Versions of MySQL as servers report them, such as '8.4.7' or '9.7.4-debug'. The first two numbers are the series.</summary>
public static class MysqlVersions
{
    /// <summary>The series with long-term support that lead to later ones. MySQL supports no upgrade that passes one of them.</summary>
    private static readonly Version[] LongTerm = [new(8, 4), new(9, 7)];

    /// <summary>Null: the text begins with no version.</summary>
    public static Version? Of(string? text) =>
        Version.TryParse([.. (text ?? "").TakeWhile(c => char.IsAsciiDigit(c) || c == '.')], out var version) ? version : null;

    /// <summary>Like '8.4'; null: unknown.</summary>
    public static string? Series(string? text) => Of(text)?.ToString(2);

    /// <summary>Positive: the first one is of a newer series. 0 also if one is unknown.</summary>
    public static int CompareSeries(string? first, string? second) =>
        first != second && Of(first) is { } a && Of(second) is { } b ? (a.Major, a.Minor).CompareTo((b.Major, b.Minor)) : 0;

    /// <summary>Why data of one version must not be opened by the other; null: MySQL supports that.</summary>
    public static string? AgainstJump(string from, string to) =>
        CompareSeries(from, to) > 0 ? $"MySQL {to} cannot open the data of {from}; load a dump into a new cluster instead"
        : LongTerm.Select(s => s.ToString()).FirstOrDefault(s => CompareSeries(from, s) < 0 && CompareSeries(s, to) < 0) is { } passed
            ? $"MySQL supports no upgrade from {from} to {to}; upgrade to {passed} first"
        : null;
}
