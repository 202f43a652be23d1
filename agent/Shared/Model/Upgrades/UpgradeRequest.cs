using System.Text.Json.Serialization;

namespace MySqlHa.Model;

[JsonConverter(typeof(CamelCaseEnum<UpgradeAction>))]
public enum UpgradeAction
{
    Check,
    Start,
    Finish,
    Back,
}

/// <summary>A request about the version of MySQL. Done when the work has begun; the view shows the progress.</summary>
/// <param name="Mysqld">For a check or a start: the new program, at the same path on every node.</param>
/// <param name="NoRehearsal">Does not try the upgrade on a copy of the data.</param>
/// <param name="InterruptWrites">Needed for a node that is the only voter.</param>
public sealed record UpgradeRequest(
    long SeenEpoch, UpgradeAction Action, string? Mysqld = null, bool NoRehearsal = false, bool InterruptWrites = false)
    : OperatorRequest(SeenEpoch)
{
    public const string Paths = "an absolute path of at most 1,000 characters, whose file name begins with mysqld";

    public static bool IsPath(string? text) => text is ['/', ..] and { Length: <= 1000 } && !text.Any(char.IsControl)
        && text.AsSpan(text.LastIndexOf('/') + 1).StartsWith("mysqld", StringComparison.Ordinal);

    public override string ToString() => Action switch
    {
        UpgradeAction.Finish => "upgrade --finish",
        UpgradeAction.Back => "upgrade --back",
        _ => $"upgrade --mysqld {Mysqld}{(Action == UpgradeAction.Check ? " --check" : "")}{(NoRehearsal ? " --no-rehearsal" : "")}",
    };
}
