using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace MySqlHa.Administration;

/// <summary>The statements that insert one zone.</summary>
/// <param name="Digest">Of its rows, as <see cref="StoredZone"/> computes it in the server.</param>
internal sealed partial record ZoneScript(string Name, string Digest, string Statements)
{
    private const string Start = "INSERT INTO time_zone (Use_leap_seconds)";

    /// <param name="output">Of mysql_tzinfo_to_sql. Its copies of each zone below posix/ and right/ are left out.</param>
    public static List<ZoneScript> Parse(string output) =>
    [
        .. from text in output.Split(Start).Skip(1)
           let name = NamePattern().Match(text).Groups[1].Value
           where name.Split('/')[0] is not ("" or "posix" or "right")
           let inserts = text.Replace("COMMIT;", "", StringComparison.Ordinal).TrimEnd()
           select new ZoneScript(name, DigestOf(text), Start + inserts),
    ];

    private static string DigestOf(string text)
    {
        var leapSeconds = text.StartsWith(" VALUES ('Y')", StringComparison.Ordinal) ? "Y" : "N";
        var rows = RowPattern().Matches(text).Select(row => row.Groups[1].Value);
        var content = Encoding.UTF8.GetBytes(string.Join(',', rows.Prepend(leapSeconds)));
        return Convert.ToHexStringLower(SHA256.HashData(content));
    }

    [GeneratedRegex(@"\('([^'\n]+)', @time_zone_id\)")]
    private static partial Regex NamePattern();

    [GeneratedRegex(@"\(@time_zone_id, ([^\n]*)\)")]
    private static partial Regex RowPattern();
}
