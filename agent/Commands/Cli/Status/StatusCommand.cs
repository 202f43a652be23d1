using System.CommandLine;
using System.Globalization;
using System.Net;
using System.Text.Json;
using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha status</c>: the leader, and the state of each member. Exit code 3 if there is no leader.</summary>
internal static class StatusCommand
{
    public static Command Build() => Build("status", "Shows the leader and the state of each member; exit code 3 if there is no leader");

    /// <summary><c>mysqlha list</c>: another name, for people who look for the members.</summary>
    public static Command BuildList() => Build("list", "The same as 'mysqlha status'");

    private static Command Build(string name, string description) =>
        new Command(name, description) { ClientOptions.Json }.Client(RunAsync);

    internal static async Task<int> RunAsync(ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var view = await client.ViewAsync(cancellation);
        var output = parse.InvocationConfiguration.Output;
        if (parse.GetValue(ClientOptions.Json))
        {
            await output.WriteLineAsync(JsonSerializer.Serialize(view, ViewJson.Default.ClusterView));
        }
        else
        {
            Write(view, output);
            WriteVerdict(view.Verdict, output);
        }

        return ViewText.Leader(view) is null ? ExitCodes.NoLeader : ExitCodes.Ok;
    }

    private static void Write(ClusterView view, TextWriter output)
    {
        output.WriteLine(ViewText.Headline(view));
        ViewText.WriteReasons(view, output);
        var table = new TextTable(
            "#", "NAME", "ADDRESS", "ID", "MEMBER", "ROLE", "HEALTH", "RING", "MYSQLD", "EPOCH", "BEHIND", "LAG", "ACKS", "REMARKS")
        {
            Spare = ["ID", "MEMBER", "ACKS"],
        };
        foreach (var m in view.Members.OrderBy(m => m.Number))
        {
            var isFollower = m.Role == MemberRole.Follower;
            table.Add(
                m.Number.ToString(CultureInfo.InvariantCulture) + (m.Id == view.Self ? "*" : ""),
                m.Name,
                m.Address.Host,
                m.Id.Short,
                ViewText.Word(m.Standing),
                m.Role == MemberRole.None ? "-" : ViewText.Word(m.Role),
                ViewText.Word(m.Health),
                ViewText.Word(m.Liveness),
                ViewText.Word(m.Mysqld),
                m.Epoch == 0 ? "-" : m.Epoch.ToString(CultureInfo.InvariantCulture),
                isFollower ? GtidGap.Of(view, m)?.Behind.ToString(CultureInfo.InvariantCulture) ?? "?" : "-",
                isFollower ? ViewText.Lag(m.LagSeconds) : "-",
                ViewText.Acks(m),
                Remarks(m));
        }

        table.WriteTo(output);
        if (view.Members.Any(m => m.Checks is not null))
        {
            var times = view.Members.OrderBy(m => m.Number)
                .Select(m => $"{m.Name} {(m.VerifiedAt() is { } at ? ViewText.Time(at) : m.Checks is null ? "unknown" : "not yet")}");
            output.WriteLine($"verified: {string.Join(", ", times)}");
        }

        if (OneFlushLine.Of(view) is { } flushes)
        {
            output.WriteLine(flushes);
        }

        output.WriteLine("backups: " + view.Backups switch
        {
            null when view.BackupsConfigured != true => $"{OwnerHints.NoBackups}; set 'backup' in agent.yaml",
            { Copied: { } copied } => $"base copy of {ViewText.Time(copied)}; " + view.Backups.Proof switch
            {
                { Holds: false } => "the proof failed",
                { Tables: > 0 } proof => $"proved {ViewText.Time(proof.Begun)}{(proof.Percent is { } share ? $" ({share} %)" : "")}",
                _ => "not proved yet",
            },
            _ => "no base copy is known yet",
        });
        foreach (var line in ViewText.Standbys(view).Concat(OwnerHints.Of(view, DateTimeOffset.UtcNow)))
        {
            output.WriteLine(line);
        }

        if (view.Proxy is { } proxy)
        {
            var host = IPAddress.TryParse(proxy.Host, out var ip) && (ip.Equals(IPAddress.Any) || ip.Equals(IPAddress.IPv6Any))
                ? view.Member(view.Self)?.Address.Host ?? proxy.Host
                : proxy.Host;
            output.WriteLine(
                $"clients: {host} port {proxy.ReadWrite.Port} to write ({proxy.ReadWrite.Clients} connected), "
                + $"port {proxy.ReadOnly.Port} to read ({proxy.ReadOnly.Clients} connected); the same ports on every node");
            if (proxy.Sessions is { } sessions)
            {
                output.WriteLine($"sessions: {host} port {sessions.Port} keeps connections through changes of leader "
                    + $"({sessions.Clients} connected, {sessions.Pinned} of them cannot move)");
            }

            if (proxy.Binlog is { Clients: > 0 } binlog)
            {
                output.WriteLine($"binary log: {host} port {binlog.Port} leads only to followers ({binlog.Clients} connected)");
            }
        }
    }

    private static void WriteVerdict(ClusterVerdict verdict, TextWriter output)
    {
        output.WriteLine($"verdict: {ViewText.Word(verdict.Level)}: {verdict.Summary}");
        foreach (var alarm in verdict.Alarms)
        {
            output.WriteLine($"alarm {alarm.Code}: {alarm.Text}");
        }
    }

    internal static string Remarks(MemberView m) => string.Join(
        "; ",
        (m.Maintenance is { } maintenance ? [Maintained(maintenance)] : Array.Empty<string>())
            .Concat(m.Rebooting ? ["rebooting"] : [])
            .Concat(m.Problems.Where(p => p.Code != "maintenance").Select(p => p.Text))
            .Concat(m.Tags.IsEmpty ? [] : [$"tags: {string.Join(", ", m.Tags)}"])
            .Concat(m.RingKeys.Length > 1
                ? [$"uses ring key {m.RingKeys[0]}, accepts {string.Join(" and ", m.RingKeys.Skip(1))} too"]
                : [])
            .Concat(m.Doing() is { } doing ? [doing] : [])
            .Concat(m.Checks?.LeftOut is { } leftOut ? [leftOut] : [])
            .Concat(m is { Role: MemberRole.Follower, ReceiverRunning: false } ? ["receiver stopped"] : [])
            .Concat(m is { Role: MemberRole.Follower, ApplierRunning: false } ? ["applier stopped"] : []));

    private static string Maintained(MaintenanceView maintenance) =>
        $"in maintenance until {ViewText.Time(maintenance.Until)}{(maintenance.Reason.Length > 0 ? $" ({maintenance.Reason})" : "")}";
}
