using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using MySqlHa.Configuration;
using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>Collects what <c>mysqlha report</c> gets only from this node's files.</summary>
internal static partial class NodeReports
{
    public static NodeReport Of(AgentOptions options, DateTimeOffset since)
    {
        string[] logs = ["mysqld.log", "proxy.log", "guard.log"];
        return new(
        [
            Settings("agent.txt", OfAgent(options).Select(setting => $"{setting.Name} = {setting.Value}")),
            OfMysqld(Path.Combine(options.RunDirectory, "my.cnf")),
            LogExcerpt.Of(RecentLog.PathOf(options), since),
            .. logs.Select(name => LogExcerpt.Of(Path.Combine(options.Data, name), since)),
        ]);
    }

    /// <summary>A list of what is shown, so that a new option with a secret stays out, as the addresses of webhooks do.</summary>
    private static (string Name, object? Value)[] OfAgent(AgentOptions options) =>
    [
        ("version", AgentRunner.Version),
        ("system", $"{RuntimeInformation.OSDescription}, {RuntimeInformation.OSArchitecture}"),
        ("processors", Environment.ProcessorCount),
        ("topology", options.Topology),
        ("voters", options.Voters),
        ("peers", string.Join(", ", options.Peers)),
        ("lease", options.Timing.Lease),
        ("durability", options.Durability),
        ("one-flush", options.OneFlush),
        ("flow-control", options.FlowControl),
        ("guard", options.Guard),
        ("reader-patience", options.ReaderPatience),
        ("check-percent", options.CheckPercent),
        ("warm-percent", options.WarmPercent),
        ("maintenance-window", options.MaintenanceWindow),
        ("ports", options.Ports),
        ("proxy", options.Proxy),
        ("hooks", options.Hooks),
        ("webhooks", options.Webhooks.Length),
        ("traces", options.Telemetry is not null),
        ("backup.every", options.Backup?.Every),
        ("backup.keep", options.Backup?.Keep),
        ("backup.rate", options.Backup?.Rate),
        ("audit", options.Audit is not null),
        ("standby", options.StandbyOf is not null),
    ];

    private static ReportFile OfMysqld(string path)
    {
        try
        {
            return Settings("my.cnf", File.ReadLines(path).Select(line => Word().Replace(line, "= $1")));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new ReportFile("my.cnf", "") { Missing = $"it cannot be read: {FileTrouble.Of(e)}" };
        }
    }

    private static ReportFile Settings(string name, IEnumerable<string> lines) =>
        new(name, string.Concat(lines.Select(line => $"{Shareable.Line(line)}\n")));

    // Values of one word need no quotes, and would be left out with them.
    [GeneratedRegex(@"= ""([\w.,:/+%=-]*)""\z")]
    private static partial Regex Word();
}
