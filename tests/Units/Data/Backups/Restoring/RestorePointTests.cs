using MySqlHa.Backups;
using Xunit;

namespace MySqlHa.Tests.Units.Backups.Restoring;

/// <summary>Parsing restore points from user input.</summary>
public sealed class RestorePointTests
{
    private const string Uuid = "3e11fa47-71ca-11e1-9e33-c80aa9429562";

    [Theory]
    [InlineData("latest", "latest")]
    [InlineData(" Latest ", "latest")]
    [InlineData("2026-03-01T14:00Z", "2026-03-01T14:00:00Z")]
    [InlineData("2026-03-01 14:00:05.25+01:00", "2026-03-01T13:00:05.25Z")]
    [InlineData("2026-03-01T14:00:05.123456z", "2026-03-01T14:00:05.123456Z")]
    [InlineData("2026-03-01 14:20:00 UTC", "2026-03-01T14:20:00Z")]
    [InlineData("2026-03-01 15:20:00 +0100", "2026-03-01T14:20:00Z")]
    [InlineData("2026-03-01 15:20 +01:00", "2026-03-01T14:20:00Z")]
    [InlineData("2026-03-01T15:20:00+01", "2026-03-01T14:20:00Z")]
    [InlineData("'2026-03-01 9:20 GMT-5'", "2026-03-01T14:20:00Z")]
    [InlineData("2026-03-01 15:20:00 +0100 CET", "2026-03-01T14:20:00Z")]
    [InlineData("2026-03-01T14:20:00,123456000+00:00", "2026-03-01T14:20:00.123456Z")]
    [InlineData($"{Uuid}:1-5,\\n{Uuid}:6-9,\n{Uuid}:a:1", $"{Uuid}:1-9,{Uuid}:a:1")]
    [InlineData($"{Uuid}:23", $"{Uuid}:23")]
    [InlineData("3E11FA47-71CA-11E1-9E33-C80AA9429562:nightly:7", $"{Uuid}:nightly:7")]
    public void A_restore_point_round_trips(string text, string written)
    {
        var point = RestorePoint.Parse(text, before: false, out _);
        Assert.Equal(written, point?.ToString());
        Assert.Equal(point, RestorePoint.Parse(written, before: false, out _));
    }

    [Theory]
    [InlineData("2026-03-01T14:00:05", false, "lacks its offset from UTC, or Z; allowed: latest; a time")]
    [InlineData("14:00", false, "'14:00' is not a restore point; allowed")]
    [InlineData("2026-02-30T14:00Z", false, "is not a restore point")]
    [InlineData($"{Uuid}:1-5", true, "is not a transaction")]
    [InlineData($"{Uuid}", false, "is not a restore point")]
    [InlineData("", false, "'' is not a restore point")]
    [InlineData("latest", true, "is not a transaction")]
    [InlineData("2026-03-01T14:00Z", true, "is not a transaction")]
    public void An_invalid_restore_point_is_refused_with_the_allowed_forms(string text, bool before, string why)
    {
        Assert.Null(RestorePoint.Parse(text, before, out var error));
        Assert.Contains(why, error, StringComparison.Ordinal);
    }
}
