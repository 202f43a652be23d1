using System.Text.RegularExpressions;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>The zone that SYSTEM means on a mysqld: UTC, an offset such as +09:00, or a name such as Europe/Berlin.</summary>
public static partial class ServerZone
{
    public const string Allowed = "UTC, an offset such as +09:00, or a zone of the package tzdata such as Europe/Berlin";

    private const string Utc = "UTC";

    /// <summary>The zone of this machine, or of this process' variable TZ.</summary>
    public static string OfMachine => TimeZoneInfo.Local.Id is var name && name != "Etc/UTC" && IsKnown(name) ? name : Utc;

    public static bool IsKnown(string zone) => VariableOf(zone) is not null;

    /// <summary>
    /// The environment that gives a server the zone of its options. Throws <see cref="SupervisionException"/> if this machine lacks the
    /// zone, because the C library would silently use UTC.
    /// </summary>
    internal static string[] VariablesFor(MysqldOptions options) => options.Zone is not { } zone ? []
        : VariableOf(zone) is { } value ? [$"TZ={value}"]
        : throw new SupervisionException(
            SupervisionError.WrongOptions, $"This machine lacks the cluster's time zone {Quoted.Of(zone)}: install the package tzdata.");

    /// <summary>POSIX counts offsets westwards.</summary>
    private static string? VariableOf(string zone) =>
        zone == Utc ? "UTC0"
        : Offset().IsMatch(zone) ? $"<{zone.Remove(3, 1)}>{(zone[0] == '+' ? '-' : '+')}{zone[1..]}"
        : Name().IsMatch(zone) && Path.Combine(NamedTimeZones.Folder, zone) is var file && File.Exists(file) ? $":{file}"
        : null;

    [GeneratedRegex(@"\A[+-](0[0-9]|1[0-4]):[0-5][0-9]\z")]
    private static partial Regex Offset();

    /// <summary>The folder's other files begin with a small letter, and so does the link to the machine's own zone.</summary>
    [GeneratedRegex(@"\A[A-Z][A-Za-z0-9_+-]*(/[A-Z][A-Za-z0-9_+-]*)*\z")]
    private static partial Regex Name();
}
