using System.Globalization;
using System.Text.RegularExpressions;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>Checks what operators are told, by doing what it says.</summary>
internal static partial class TruthCheckers
{
    /// <summary>
    /// If the explanation says that a failover would work, the leader's machine is lost at that moment, and writes have to follow before
    /// any node is cloned. Returns whether it said so.
    /// </summary>
    public static bool DemandTrueForecast(this Script s)
    {
        if (View(s)?.Explanation is not { FailoverPossible: true, Leader: { } leader })
        {
            return false;
        }

        var clones = s.World.Nodes.ToDictionary(n => n, n => n.Mysqld.Clones);
        s.World.Node(leader).LosePower();
        s.Demand("ForecastHolds", s.Writes(seconds: 8), "a failover was promised, and nobody can write");
        var untouched = s.World.Nodes.Count(n => n.HostUp && n.Mysqld.Clones == clones[n]);
        s.Demand("ForecastHolds", untouched > s.World.Nodes.Count / 2, "a failover was promised, and writes waited for a clone");
        return true;
    }

    /// <summary>
    /// While nobody can write, runs the commands that the status advises. A lost machine is started only if it names none.
    /// </summary>
    public static void DemandHelpfulAdvice(this Script s)
    {
        for (var round = 0; !s.Writes(seconds: 25); round++)
        {
            var status = string.Join('\n', View(s)?.Reasons ?? []);
            s.Step($"the status says: {status}");
            s.Demand("AdviceHelps", round < 4, $"the advised commands do not lead to writes: {status}");
            var commands = Command().Matches(status).DistinctBy(c => c.Value).ToList();
            s.Demand("AdviceHelps", commands.Count > 0 || status.Contains("Start the", StringComparison.Ordinal),
                $"nothing is advised: {status}");
            commands.ForEach(command => Run(s, command));
            s.World.Nodes.Where(_ => commands.Count == 0).ToList().ForEach(n => n.StartAgent());
        }
    }

    /// <summary>Whether a client that tries again and again gets a commit acknowledged within this time.</summary>
    public static bool Writes(this Script s, double seconds)
    {
        for (var end = s.World.Now + TimeSpan.FromSeconds(seconds); s.World.Now < end;)
        {
            var commit = s.World.Nodes.FirstOrDefault(Script.Writable) is { } leader ? s.Write(leader) : null;
            if (s.Within("a commit is acknowledged", () => commit?.Ok == true, 0.5))
            {
                return true;
            }
        }

        return false;
    }

    private static ClusterView? View(Script s) => (s.Controller ?? s.World.Nodes.FirstOrDefault(n => n.AgentUp)) is { } node
        ? node.Core!.View(node.LocalNow)
        : null;

    private static void Run(Script s, Match command)
    {
        var node = command.Groups["node"] is { Success: true } number ? s[int.Parse(number.Value, CultureInfo.InvariantCulture)] : null;
        var losesData = command.Value.Contains("failover", StringComparison.Ordinal);
        s.World.Checkers.LossAcceptedOn = losesData ? node : s.World.Checkers.LossAcceptedOn;
        s.Ask(s.World.Nodes.First(n => n.AgentUp), node is null ? new PauseRequest(0, Paused: false)
            : losesData ? new FailoverRequest(0, node.Id, AcceptDataLoss: true)
            : new ReinitRequest(0, node.Id));
    }

    [GeneratedRegex("'mysqlha (?:resume|reinit n(?<node>[0-9])|failover --to n(?<node>[0-9]) --accept-data-loss)'")]
    private static partial Regex Command();
}
