using System.Globalization;
using System.Text.RegularExpressions;
using Xunit;

namespace MySqlHa.Tests.Clusters.PowerCuts;

/// <summary>What happened to a node between two comparisons.</summary>
/// <param name="Log">What its agents logged.</param>
/// <param name="IsCloned">Its data files are other ones.</param>
internal sealed partial record NodeRecovery(int Node, string Log, bool IsCloned)
{
    public const string ReplayFailed = "the last commits cannot be replayed";
    public const string StartFailed = "starting mysqld failed";

    private static readonly string[] Troubles =
        [ReplayFailed, "the replay of the binary log will be repeated", "the defect was:", "because of an internal error"];

    /// <summary>The number of transactions of each replay that ran to its end.</summary>
    public IReadOnlyList<int> Replays =>
        [.. Replayed().Matches(Log).Select(match => int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture))];

    public bool IsClonedForXa => IsCloned && Logged("it contains an XA transaction");

    public bool Logged(string words) => Log.Contains(words, StringComparison.Ordinal);

    /// <summary>A repair or a clone could hide a wrong replay. Only unacknowledged transactions that were not rewound excuse one.</summary>
    public void AssertNothingWasMended()
    {
        Assert.False(Troubles.Any(Logged), $"node {Node} had a defect or a failed replay:\n{Log}");
        Assert.False(FailedStart().IsMatch(Log), $"a replay or a start failed on node {Node}:\n{Log}");
        var keptSurplus = Logged("holds transactions that the leader never had") && !Logged("and removed from the binary log");
        Assert.True(!IsCloned || keptSurplus, $"node {Node} was cloned without need:\n{Log}");
    }

    public override string ToString()
    {
        var refusal = Refusal().Match(Log);
        var why = refusal.Success ? refusal.Value : "it held unacknowledged transactions";
        return $"node {Node} replayed [{string.Join(", ", Replays)}]" + (IsCloned ? $" and was cloned ({why})" : "");
    }

    [GeneratedRegex(@"(\d+) transactions? w\w+ replayed from the binary log")]
    private static partial Regex Replayed();

    [GeneratedRegex(@"\S+ is not cut.*")]
    private static partial Regex Refusal();

    [GeneratedRegex(StartFailed + "(?!: mysqld was killed during startup)")]
    private static partial Regex FailedStart();
}
