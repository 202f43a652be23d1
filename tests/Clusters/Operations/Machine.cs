using System.Data.Common;
using MySqlHa.Tests.Fixtures.Standbys;
using Xunit;

namespace MySqlHa.Tests.Clusters.Operations;

/// <summary>The settings of a computer that its programs inherit, and that no result may depend on.</summary>
internal sealed record Machine(string Zone, string Locale)
{
    /// <summary>No two have the same offset in July. Some have summer time, one of them in January and by half an hour.</summary>
    public static IReadOnlyList<Machine> All { get; } =
    [
        new("America/Denver", "en_US.UTF-8"), new("Asia/Tokyo", "ja_JP.UTF-8"), new("Europe/Berlin", "de_DE.ISO-8859-1"),
        new("Australia/Lord_Howe", "C"), new("Europe/Istanbul", "tr_TR.UTF-8"), new("UTC", "C.UTF-8"), new("Asia/Dubai", "ar_AE.UTF-8"),
    ];

    /// <summary>Runs the commands that start no node, such as <c>import</c> and <c>restore-schema</c>.</summary>
    public static Machine OfOperator { get; } = new("Asia/Kathmandu", "th_TH.UTF-8");

    public Dictionary<string, string> Variables => new() { ["TZ"] = Zone, ["LANG"] = Locale, ["LC_ALL"] = Locale };

    /// <summary>The one of these machines whose zone <c>SYSTEM</c> means on a server. The test fails if there is none.</summary>
    public static async Task<Machine> WithZoneOfAsync(DbConnection server, IReadOnlyList<Machine> candidates)
    {
        var july = new DateTime(2025, 7, 1, 12, 0, 0, DateTimeKind.Utc);
        var local = await Region.QueryAsync(server, $"SELECT DATE_FORMAT(CONVERT_TZ('{july:s}', '+00:00', 'SYSTEM'), '%Y-%m-%dT%T')");
        var found = candidates.FirstOrDefault(one => $"{TimeZoneInfo.ConvertTimeBySystemTimeZoneId(july, one.Zone):s}" == local[0]);
        Assert.True(found is not null, $"{july:s}Z is {local[0]} in the cluster, but on none of {string.Join(", ", candidates)}");
        return found;
    }

    public override string ToString() => $"TZ={Zone} LANG={Locale} LC_ALL={Locale}";
}
