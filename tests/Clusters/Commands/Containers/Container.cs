using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Clusters.Containers;

/// <summary>A container, by its name.</summary>
internal sealed record Container(string Name)
{
    /// <summary>The address for published ports, used by nothing else on this machine.</summary>
    public const string Host = "127.0.84.11";

    public static Task<string> PodmanAsync(params string[] words) => Shell.MustAsync("podman", words);

    public Task<string> RunAsync(params string[] words) => PodmanAsync(["exec", Name, .. words]);

    /// <summary>The container's output since its creation.</summary>
    public async Task<string> LogAsync()
    {
        var result = await Shell.RunAsync("podman", ["logs", Name]);
        return result.Out + result.Error;
    }

    /// <summary>Repeats the health check, as Docker and Compose do, until it passes.</summary>
    public async Task HealthyAsync(double within)
    {
        try
        {
            await Eventually.HoldsAsync(
                $"{Name} is healthy", async () => (await Shell.RunAsync("podman", ["healthcheck", "run", Name])).Good, within);
        }
        catch (Exception)
        {
            Console.Error.WriteLine(await LogAsync());
            throw;
        }
    }

    /// <summary>Runs a statement through a published port, retrying until it succeeds.</summary>
    public static Task DoAsync(int port, string user, string password, string sql, double within = 60) =>
        Eventually.HoldsAsync($"port {port} takes: {sql}", async () =>
        {
            try
            {
                await using var connection = await OpenAsync(port, user, password);
                _ = await SqlClient.DoAsync(connection, sql, within: 10);
                return true;
            }
            catch (Exception e) when (e is DbException or IOException or TimeoutException or System.Net.Sockets.SocketException)
            {
                return false;
            }
        }, within);

    public static async Task<List<string>> ReadAsync(int port, string user, string password, string sql)
    {
        await using var connection = await OpenAsync(port, user, password);
        return await Column.ReadAsync(connection, sql, value => $"{value}");
    }

    private static Task<DbConnection> OpenAsync(int port, string user, string password) =>
        SqlClient.OpenAsync(MysqlDriver.Remote(Host, port, user, password), within: 10);
}
