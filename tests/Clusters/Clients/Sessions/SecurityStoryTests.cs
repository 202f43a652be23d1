using System.Text.Json;
using MySqlConnector;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Sessions;

/// <summary>The claims of docs/operation/security.md that need a running cluster.</summary>
[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class SecurityStoryTests(SandboxCluster cluster) : SessionStory(cluster)
{
    [Fact]
    public async Task An_admin_gets_an_account_that_reads_and_changes_rows()
    {
        await Admin.DoAsync("INSERT INTO t (v) VALUES ('private')");
        using var answer = JsonDocument.Parse(await MysqlhaAsync("user", "add", "by_token", "--for", "operator", "--json"));
        try
        {
            var password = answer.RootElement.GetProperty("password").GetString()!;
            var session = await OpenAsync(account: App with { User = "by_token", Password = password });
            Assert.Equal("PRIVATE", await session.AskAsync("UPDATE t SET v = UPPER(v)", "SELECT v FROM t"));

            var audit = await MysqlhaAsync("history", "--audit");
            Assert.Contains("by_token", audit, StringComparison.Ordinal);
            Assert.DoesNotContain(password, audit, StringComparison.Ordinal);
        }
        finally
        {
            _ = await MysqlhaAsync("user", "remove", "by_token", "--yes");
        }
    }

    [Fact]
    public async Task Secrets_are_in_private_files_and_not_in_logs_arguments_or_views()
    {
        string[] secrets = ["state/local.json", "client.cnf", "election.cnf"];
        var shown = LiveProcess.All().SelectMany(process => process.Arguments).ToList();
        foreach (var node in SandboxCluster.Numbers)
        {
            var modes = secrets.Select(file => File.GetUnixFileMode(Path.Combine(DataOf(node), file)));
            Assert.All(modes, mode => Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, mode));

            string[] folders = [DataOf(node), Path.GetDirectoryName(DataOf(node))!];
            var logs = folders.SelectMany(folder => Directory.GetFiles(folder, "*.log")).ToList();
            Assert.NotEmpty(logs);
            shown.AddRange(logs.Select(File.ReadAllText));
            shown.Add((await Cluster[node].ViewAsync()).GetRawText());
        }

        Assert.DoesNotContain(shown, text => text.Contains(App.Password, StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_clusters_accounts_have_limited_rights_and_need_TLS()
    {
        const string Own = "SELECT DISTINCT User FROM mysql.user WHERE (User LIKE 'mysqlha%' OR User = 'root')";
        const string Shielded = "SELECT USER FROM mysql.global_grants WHERE PRIV = 'SYSTEM_USER'";

        Assert.Equal("", await Admin.AskAsync($"{Own} AND Super_priv = 'Y'"));
        Assert.Equal("mysqlha_agent", await Admin.AskAsync($"{Own} AND Reload_priv = 'Y'"));
        Assert.Equal("", await Admin.AskAsync($"{Own} AND Host = '%' AND ssl_type = ''"));
        Assert.Equal("root", await Admin.AskAsync($"{Own} AND User NOT IN ({Shielded})"));
        Assert.Equal("Y", await Admin.AskAsync("SELECT account_locked FROM mysql.user WHERE User = 'root'"));
    }

    [Fact]
    public async Task The_application_cannot_write_on_a_follower()
    {
        var follower = SandboxCluster.AddressOf((Status.LeaderNumber % 3) + 1);
        await using var connection = new MySqlConnection($"Server={follower};User={App.User};Password={App.Password};Pooling=false");
        await connection.OpenAsync();
        await using var write = new MySqlCommand("CREATE DATABASE on_follower", connection);

        var refusal = await Assert.ThrowsAsync<MySqlException>(() => write.ExecuteNonQueryAsync());

        Assert.Equal(MySqlErrorCode.OptionPreventsStatement, refusal.ErrorCode);
    }
}
