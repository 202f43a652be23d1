using MySqlHa.Infra.Census;

namespace MySqlHa.Infra.Plan;

/// <summary>Command lines for people.</summary>
internal static class Commands
{
    /// <summary>The key is the output sshPrivateKey, or the operator's own. The other file is the output knownHosts.</summary>
    public static string Ssh(Settings settings, string address)
    {
        var way = settings.JumpHost is { } host ? $"-J {host} " : "";
        return $"ssh -i mysqlha.key -o UserKnownHostsFile=mysqlha.hosts -o StrictHostKeyChecking=yes {way}{settings.LoginUser}@{address}";
    }

    /// <summary>The URL scheme of the agents' page.</summary>
    public static string Scheme(Settings settings) =>
        settings.Agent.GetValueOrDefault("api")?.Contains("\"tls\":\"required\"", StringComparison.Ordinal) == true ? "https" : "http";

    /// <summary>
    /// Connects directly if clients have access, and prompts for the password. Otherwise runs on the leader's machine, with the password
    /// file there. The CA file is the output caCertificate.
    /// </summary>
    public static string Mysql(Settings settings, CensusNode leader) => settings.HasClients
        ? $"mysql --host={leader.Address} --user={settings.ClientUser} --password --ssl-mode=VERIFY_IDENTITY --ssl-ca=mysqlha-ca.pem"
        : $"{Ssh(settings, leader.Address)} -t sudo mysql --defaults-extra-file={Paths.Data}/client.cnf --host={leader.PrivateIp}";
}
