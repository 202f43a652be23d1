using System.Globalization;

namespace MySqlHa.Cli;

/// <summary>The figures of 'mysqlha queries'.</summary>
internal static class LoadText
{
    public static string Count(long count) => count.ToString("N0", CultureInfo.InvariantCulture);

    public static string Time(double milliseconds) => milliseconds switch
    {
        < 10 => FormattableString.Invariant($"{milliseconds:0.00} ms"),
        < 1000 => FormattableString.Invariant($"{milliseconds:0} ms"),
        < 600_000 => FormattableString.Invariant($"{milliseconds / 1000:0.0} s"),
        _ => FormattableString.Invariant($"{milliseconds / 60_000:0} min"),
    };

    public static string Percent(double share) => FormattableString.Invariant($"{share * 100:0} %");

    public static string Remarks(long withoutIndex, long errors)
    {
        return Remark(withoutIndex, "without an index") + Remark(errors, "errors");

        static string Remark(long count, string what) =>
            count > 0 ? FormattableString.Invariant($" [{count} {what}]") : "";
    }
}
