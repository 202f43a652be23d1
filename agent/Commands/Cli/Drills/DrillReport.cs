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
    /// <summary>With <c>--repeat</c>. Waits and counts then cover all rounds; leaders and phases are those of the last one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DrillRounds? Rounds { get; init; }

    /// <summary>With <c>--sessions</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SessionAnswers? Sessions { get; init; }

    public bool Good => RowsAreGood && OldLeaderBack is not null && AllRoundsRan && SessionsAreGood;

    private bool RowsAreGood => Lost == 0 && Twice == 0;

    private bool AllRoundsRan => Rounds?.Done == Rounds?.Wanted;

    private bool SessionsAreGood =>
        Sessions is null || (Kind == DrillCommand.Mysqld ? Sessions.Truthful : Sessions.NoErrors);

    public IEnumerable<string> Lines()
    {
        yield return Kind == "switchover"
            ? $"drill: {OldLeader}, which led epoch {Epoch - 1}, handed over"
            : $"drill: mysqld of {OldLeader}, which led epoch {Epoch - 1}, was killed";
        if (Rounds is not null)
        {
            yield return $"  this was round {Rounds.Done} of {Rounds.Wanted}; "
                + "the longest waits and the counts cover all rounds";
        }

        yield return $"  clients could not write for {Seconds(Outage)} ({Clients} clients; "
            + $"the slowest waited {Seconds(LongestWait)})";
        yield return Phases is null
            ? "  phases: not known, the controller changed meanwhile"
            : $"  phases: {Phases}";
        yield return $"  {NewLeader} leads epoch {Epoch}";
        yield return OldLeaderBack is { } back
            ? $"  {OldLeader} is a healthy follower again after {Seconds(back)}"
            : $"  {OldLeader} is not a healthy follower yet; check the census";
        yield return Lost switch
        {
            null => "  data loss is unknown: the rows could not be read back",
            0 when Twice == 0 => "  nothing lost: "
                + $"all {Acknowledged} acknowledged rows are on {NewLeader}",
            _ => $"  LOST: of {Acknowledged} acknowledged rows {NewLeader} lacks {Lost} and has "
                + $"{Twice} twice",
        };
        if (Sessions is { } got)
        {
            yield return $"  answers: {got.Ok} OK, {got.Committed} committed (1180), "
                + $"{got.RolledBack} rolled back (1213), "
                + $"{got.Closed} closed, {got.OtherErrors} other errors, "
                + $"{got.FailedLogins} failed logins";
            yield return got.Wrong > 0 ? $"  WRONG: {got.Wrong} answers contradict the rows"
                : SessionsAreGood ? "  every answer agrees with the rows"
                : "  FAILED: clients got errors that the proxy should prevent; "
                    + "check proxy.log on the nodes";
            if (got.FirstProblem is { } problem)
            {
                yield return $"  first problem: {problem}";
            }
        }
    }

    private static string Seconds(double milliseconds) =>
        string.Create(CultureInfo.InvariantCulture, $"{milliseconds / 1000:0.000} s");
}

internal sealed record DrillRounds(int Wanted, int Done);

[JsonSourceGenerationOptions(
    System.Text.Json.JsonSerializerDefaults.Web,
    WriteIndented = true,
    Converters = [typeof(CamelCaseEnum<PhaseZero>)])]
[JsonSerializable(typeof(DrillReport))]
internal sealed partial class DrillJson : JsonSerializerContext;
