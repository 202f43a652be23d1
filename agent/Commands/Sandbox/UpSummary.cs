using System.Globalization;
using MySqlHa.Model;
using MySqlHa.Transport;

namespace MySqlHa.Sandbox;

/// <summary>The last lines of 'up', which say how to connect.</summary>
internal sealed class UpSummary(SandboxPlace place, TextWriter output)
{
    /// <summary>
    /// Returns the shell command for a MySQL client. It works with any value of MYSQL_TCP_PORT, and with any folder name.
    /// </summary>
    private string Client(SandboxNode node, int port)
    {
        var number = port.ToString(CultureInfo.InvariantCulture);
        return ShellWords.Of(Mysqld.Client(place.Settings!), $"--defaults-file={node.ClientFile}", "-h", node.Ip, "-P", number);
    }

    public async Task PrintAsync(ClusterView view, SandboxNode leader)
    {
        var follower = place.Nodes.FirstOrDefault(n => n != leader) ?? leader;
        var token = RingKeys.Load(place.RingKeyFile).First.ApiToken;
        await output.WriteLineAsync(
            $"""

            leaderIp:   {leader.Ip}
            censusUrl:  http://{leader.Ip}:{leader.Address.HttpPort}/census
            page:       http://{leader.Ip}:{leader.Address.HttpPort}/#token={TokenText.OfReaders(token)}
                        (shows everything, and changes nothing)
            token:      {token}
                        (for the buttons of that page; it opens this sandbox and nothing else)
            leader:     {Client(leader, leader.Address.MysqlPort)}
            """);
        await output.WriteLineAsync(follower == leader
            ? "alone:      no failover is possible; up --nodes 3 makes it a cluster"
            : $"follower:   {Client(follower, follower.Address.MysqlPort)}");
        await output.WriteLineAsync(
            $"""
            CA:         {place.AuthorityFile}
                        (clients verify the servers with it: --ssl-mode=VERIFY_IDENTITY --ssl-ca=…)
            """);
        if (place.Settings?.Backup is { } backups)
        {
            await output.WriteLineAsync(
                $"""
                backups:    {backups}
                            (only the key {place.BackupKeyFile} decrypts them: keep a copy elsewhere)
                """);
        }

        if (view.Proxy?.Sessions is { } sessions)
        {
            await output.WriteLineAsync(
                $"""
                for apps:   {Client(follower, sessions.Port)}
                            (use this port: on every node it leads to the leader, and keeps the connection through switchovers and crashes)
                """);
        }

        if (view.Proxy is { } proxy)
        {
            await output.WriteLineAsync(
                $"""
                to write:   {Client(follower, proxy.ReadWrite.Port)}
                to read:    {Client(follower, proxy.ReadOnly.Port)}
                            (on every node, these ports lead to the leader and to a follower; a single node serves both)
                """);
        }

        if (view.Standby is { } standby)
        {
            await PrintRoleAsync(standby);
        }
    }

    private async Task PrintRoleAsync(StandbyView standby)
    {
        await output.WriteLineAsync($"standby:    {standby.Summary}");
        var advice = standby.Phase switch
        {
            StandbyPhase.Following => $"it refuses writes until you run './sandbox promote --base-ip {place.BaseIp}'",
            StandbyPhase.Fenced => $"'./sandbox standby rejoin --base-ip {place.BaseIp}' makes it a standby",
            _ => null,
        };
        if (advice is not null)
        {
            await output.WriteLineAsync($"            ({advice})");
        }
    }
}
