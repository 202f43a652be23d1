using System.CommandLine;
using System.Globalization;
using System.Net;
using System.Text.Json;
using MySqlHa.ApiClient;
using MySqlHa.Model;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha status</c>: the leader, and the state of each member. Exit code 3 if there is no leader.</summary>
internal static class StatusCommand
{
    public static Command Build() =>
        new Command("status", "Shows the leader and the state of each member; exit code 3 if there is no leader")
        {
            StatusCheck.Option, ClientOptions.Json,
        }.Client(RunAsync);

    internal static async Task<int> RunAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var view = await client.ViewAsync(cancellation);
        var output = parse.InvocationConfiguration.Output;
        if (parse.GetValue(ClientOptions.Json))
        {
            var json = JsonSerializer.Serialize(view, ViewJson.Default.ClusterView);
            output.WriteLine(json);
        }
        else
        {
            Write(view, output);
            WriteVerdict(view.Verdict, output);
        }

        if (parse.GetValue(StatusCheck.Option))
        {
            return StatusCheck.ExitCodeOf(view);
        }

        return ViewText.Leader(view) is null ? ExitCodes.NoLeader : ExitCodes.Ok;
    }

    private static void Write(ClusterView view, TextWriter output)
    {
        output.WriteLine(ViewText.Headline(view));
        ViewText.WriteReasons(view, output);
        WriteMembers(view, output);
        if (view.Members.Any(m => m.Checks is not null))
        {
            var times = view.Members.OrderBy(m => m.Number).Select(m => $"{m.Name} {Verified(m)}");
            output.WriteLine($"verified: {string.Join(", ", times)}");
        }

        if (OneFlushLine.Of(view) is { } flushes)
        {
            output.WriteLine(flushes);
        }

        output.WriteLine($"backups: {Backups(view)}");
        var notes = ViewText.Standbys(view).Concat(OwnerHints.Of(view, DateTimeOffset.UtcNow));
        foreach (var line in notes)
        {
            output.WriteLine(line);
        }

        if (view.Proxy is { } proxy)
        {
            WritePorts(view, proxy, output);
        }
    }

    private static void WriteMembers(ClusterView view, TextWriter output)
    {
        var table = new TextTable(
            "#", "NAME", "ADDRESS", "ID", "MEMBER", "ROLE", "HEALTH", "RING", "MYSQLD", "EPOCH",
            "BEHIND", "LAG", "ACKS", "REMARKS")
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
                isFollower ? Behind(view, m) : "-",
                isFollower ? ViewText.Lag(m.LagSeconds) : "-",
                ViewText.Acks(m),
                Remarks(m));
        }

        table.WriteTo(output);
    }

    private static string Behind(ClusterView view, MemberView member) =>
        GtidGap.Of(view, member)?.Behind.ToString(CultureInfo.InvariantCulture) ?? "?";

    private static string Verified(MemberView member)
    {
        if (member.VerifiedAt() is { } at)
        {
            return TimeText.Of(at);
        }

        return member.Checks is null ? "unknown" : "not yet";
    }

    private static string Backups(ClusterView view)
    {
        if (view.Backups is null && view.BackupsConfigured != true)
        {
            return $"{OwnerHints.NoBackups}; set 'backup' in agent.yaml";
        }

        if (view.Backups is not { Copied: { } copied } backups)
        {
            return "no base copy is known yet";
        }

        var proved = backups.Proof switch
        {
            { Holds: false } => "the proof failed",
            var last when backups.FailedProof is { } failed && !(last?.Begun > failed.At) =>
                $"the last proof on {failed.Node} had no result",
            { Tables: > 0, Percent: { } share } proof =>
                $"proved {TimeText.Of(proof.Begun)} ({share} %)",
            { Tables: > 0 } proof => $"proved {TimeText.Of(proof.Begun)}",
            _ => "not proved yet",
        };
        return $"base copy of {TimeText.Of(copied)}; {proved}";
    }

    private static void WritePorts(ClusterView view, ProxyView proxy, TextWriter output)
    {
        var listensEverywhere = IPAddress.TryParse(proxy.Host, out var ip)
            && (ip.Equals(IPAddress.Any) || ip.Equals(IPAddress.IPv6Any));
        var host = listensEverywhere
            ? view.Member(view.Self)?.Address.Host ?? proxy.Host
            : proxy.Host;
        output.WriteLine(
            $"clients: {host} port {proxy.ReadWrite.Port} to write ({proxy.ReadWrite.Clients} "
            + "connected), "
            + $"port {proxy.ReadOnly.Port} to read ({proxy.ReadOnly.Clients} connected); "
            + "the same ports on every node");
        if (proxy.Sessions is { } sessions)
        {
            output.WriteLine(
                $"sessions: {host} port {sessions.Port} keeps connections through changes "
                + "of leader "
                + $"({sessions.Clients} connected, {sessions.Pinned} of them cannot move)");
        }

        if (proxy.Binlog is { Clients: > 0 } binlog)
        {
            output.WriteLine(
                $"binary log: {host} port {binlog.Port} leads only to followers ({binlog.Clients} "
                + "connected)");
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

    internal static string Remarks(MemberView m)
    {
        var isFollower = m.Role == MemberRole.Follower;
        string?[] remarks =
        [
            m.Maintenance is { } maintenance ? Maintained(maintenance) : null,
            m.Rebooting ? "rebooting" : null,
            .. m.Problems.Where(p => !p.Is(ReasonCodes.Maintenance)).Select(p => p.Text),
            m.Tags.IsEmpty ? null : $"tags: {string.Join(", ", m.Tags)}",
            m.RingKeys.Length > 1 ? KeysOf(m) : null,
            m.Doing(),
            m.Checks?.LeftOut,
            isFollower && !m.ReceiverRunning ? "receiver stopped" : null,
            isFollower && !m.ApplierRunning ? "applier stopped" : null,
        ];
        return string.Join("; ", remarks.OfType<string>());
    }

    private static string KeysOf(MemberView m) =>
        $"uses ring key {m.RingKeys[0]}, accepts {string.Join(" and ", m.RingKeys.Skip(1))} too";

    private static string Maintained(MaintenanceView maintenance)
    {
        var reason = maintenance.Reason.Length > 0 ? $" ({maintenance.Reason})" : "";
        return $"in maintenance until {TimeText.Of(maintenance.Until)}{reason}";
    }
}
