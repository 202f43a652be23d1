using System.Text;

namespace MySqlHa.Infra.Plan;

/// <summary>Renders the agent's configuration: <c>/etc/mysqlha/agent.yaml</c>.</summary>
internal static class AgentYaml
{
    /// <summary>
    /// The text that a rollout compares. It omits <c>voters</c>, which matters only when a cluster is founded, so that changing the number
    /// does not restart every agent.
    /// </summary>
    public static string WithoutVoters(ClusterPlan plan, PlannedNode node)
    {
        var settings = plan.Settings;
        var text = new StringBuilder();
        void Line(string line) => text.Append(line).Append('\n');

        Line("# Written by the stack: changes made here are lost.");
        Line($"group: {settings.Group}");
        Line($"name: {node.Name}");
        Line($"listen: {node.PrivateIp}");
        if (plan.IsAlone)
        {
            Line("topology: standalone");
        }
        else
        {
            Line("peers:");
            foreach (var seed in plan.SeedsOf(node))
            {
                Line($"  - {seed.PrivateIp}");
            }
        }

        Line($"data: {Paths.Data}");
        Line($"ring-key: {Paths.RingKey}");
        Line("mysqld: /usr/sbin/mysqld");
        Line($"timing: {settings.Timing}");
        Line($"durability: {settings.Durability}");
        Line("guard: service");
        Line($"client-user: {settings.ClientUser}");
        Line($"client-names: {Paths.ClientNames}");
        if (settings.Backup is { } backup)
        {
            Line(backup.Line);
        }

        if (settings.Standby is { } standby)
        {
            Line($"standby-of: {Quoted(standby.Cluster)}");
        }

        if (settings.MaintenanceWindow is { } window)
        {
            Line($"maintenance-window: {window}");
        }

        if (settings.OneFlush)
        {
            Line("one-flush: true");
        }

        if (settings.AgentSizesPool)
        {
            // A node of 0.1.0 would otherwise keep the defaults for a laptop.
            Line("memory: auto");
        }

        foreach (var line in settings.Agent.Values)
        {
            Line(line);
        }

        if (settings.Tags.TryGetValue(node.Name, out var tags))
        {
            Line(tags);
        }

        Line(MysqlSettings(settings));
        return text.ToString();
    }

    public static string Render(ClusterPlan plan, PlannedNode node) =>
        plan.IsAlone ? WithoutVoters(plan, node) : $"{WithoutVoters(plan, node)}voters: {plan.Voters}\n";

    /// <summary>The settings that mysqld reads only at startup.</summary>
    public static string MysqldPart(Settings settings) =>
        $"timing: {settings.Timing}\ndurability: {settings.Durability}\n{MysqlSettings(settings)}\n";

    private static string MysqlSettings(Settings settings) => settings.MysqlSettings.Count == 0
        ? "settings: {}"
        : "settings:\n" + string.Join('\n', settings.MysqlSettings.Select(s => $"  {s.Key}: {Quoted(s.Value)}"));

    /// <summary>YAML's double quotes; a value has no control characters.</summary>
    private static string Quoted(string value) =>
        $"\"{YamlLine.Of(value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal))}\"";
}
