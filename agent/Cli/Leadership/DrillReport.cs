using System.Globalization;
using System.Text.Json.Serialization;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>The result of a drill. Scripts read it, so properties may be added but never changed. Times are in milliseconds.</summary>
/// <param name="Kind">mysqld or switchover.</param>
/// <param name="Outage">The longest time in which no client had a write acknowledged.</param>
/// <param name="LongestWait">The longest time that a single client waited.</param>
/// <param name="OldLeaderBack">
/// Time from the start of the change until the old leader was a healthy follower; null: not within two minutes.
/// </param>
/// <param name="Acknowledged">Number of rows that were acknowledged to clients as committed.</param>
/// <param name="Lost">How many of them the new leader lacks; null: they could not be read back.</param>
/// <param name="Phases">Null: not measured, because the controller changed meanwhile.</param>
internal sealed record DrillReport(
    string Kind,
    string OldLeader,
    string NewLeader,
    long Epoch,
    int Clients,
    double Outage,
    double LongestWait,
    double? OldLeaderBack,
    int Acknowledged,
    int? Lost,
    int? Twice,
    EpochPhases? Phases)
{
    public bool Good => Lost == 0 && Twice == 0 && OldLeaderBack is not null;

    public IEnumerable<string> Lines()
    {
        yield return Kind == "switchover"
            ? $"drill: {OldLeader}, which led epoch {Epoch - 1}, handed over"
            : $"drill: mysqld of {OldLeader}, which led epoch {Epoch - 1}, was killed";
        yield return $"  clients could not write for {Seconds(Outage)} ({Clients} clients; the slowest waited {Seconds(LongestWait)})";
        yield return Phases is null ? "  phases: not known, the controller changed meanwhile" : $"  phases: {Phases}";
        yield return $"  {NewLeader} leads epoch {Epoch}";
        yield return OldLeaderBack is { } back
            ? $"  {OldLeader} is a healthy follower again after {Seconds(back)}"
            : $"  {OldLeader} is not a healthy follower yet; check the census";
        yield return Lost switch
        {
            null => "  data loss is unknown: the rows could not be read back",
            0 when Twice == 0 => $"  nothing lost: all {Acknowledged} acknowledged rows are on {NewLeader}",
            _ => $"  LOST: of {Acknowledged} acknowledged rows {NewLeader} lacks {Lost} and has {Twice} twice",
        };
    }

    private static string Seconds(double milliseconds) => string.Create(CultureInfo.InvariantCulture, $"{milliseconds / 1000:0.000} s");
}

[JsonSourceGenerationOptions(
    System.Text.Json.JsonSerializerDefaults.Web, WriteIndented = true, Converters = [typeof(CamelCaseEnum<PhaseZero>)])]
[JsonSerializable(typeof(DrillReport))]
internal sealed partial class DrillJson : JsonSerializerContext;
