using System.Globalization;
using System.Net;
using Microsoft.AspNetCore.Builder;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Applications;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Applications;

/// <summary>
/// The web application from client/README.md takes orders with MySqlConnector and EF Core while the leader changes.
/// Customers see no error, every confirmed order is on every node, and none is written twice, which would be a duplicate key
/// error.
/// </summary>
[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class WebShopTests(SandboxCluster cluster)
{
    // As web servers do, each customer sends one order after the other.
    private const int Customers = 4;

    [Theory]
    [InlineData(6450)]
    [InlineData(6446)]
    public async Task Customers_of_a_web_application_notice_neither_a_switchover_nor_a_killed_leader(int port)
    {
        var first = (await cluster.ReadyAsync()).LeaderNumber;
        using var terminal = ClusterTerminal.Of(cluster);
        var connections = await ConnectionStringAsync(Path.Combine(terminal.Folder, "mysqlha-ca.pem"), port);
        Assert.Contains($"Port={port};", connections, StringComparison.Ordinal);
        _ = await terminal.SqlAsync("app.cnf", "CREATE DATABASE shop; CREATE TABLE shop.orders (id BIGINT PRIMARY KEY)");
        await using var app = WebShop.Build(Arguments(connections));
        await app.StartAsync();

        var taken = new long[2 * Customers];
        using var end = new CancellationTokenSource();
        var customers = Enumerable.Range(0, taken.Length).Select(customer => OrderAsync(app, customer, taken, end.Token)).ToList();
        await WaitForOrdersAsync(taken, customers);
        var second = SandboxCluster.Numbers.First(n => n != first);
        await SandboxProgram.RunAsync("switchover", second.ToString(CultureInfo.InvariantCulture));
        await WaitForOrdersAsync(taken, customers);
        await SandboxProgram.RunAsync("kill-node", second.ToString(CultureInfo.InvariantCulture));
        await WaitForOrdersAsync(taken, customers);
        await end.CancelAsync();
        await Task.WhenAll(customers);

        using var client = new HttpClient();
        Assert.Equal("Healthy", await client.GetStringAsync(new Uri($"{app.Urls.Single()}/health")));
        await app.StopAsync();
        _ = await cluster.ReadyAsync(within: 60);
        var orders = taken.Sum();
        await terminal.ExpectAsync("SELECT COUNT(*) FROM shop.orders", $"COUNT(*)\n{orders}\n");
        _ = await terminal.SqlAsync("app.cnf", "DROP DATABASE shop");
    }

    /// <summary>In this environment, the answer to a failed request has the exception.</summary>
    internal static string[] Arguments(string connections) =>
    [
        "--urls", "http://127.0.0.1:0", "--environment", "Development", "--Logging:LogLevel:Default", "None",
        "--ConnectionStrings:Shop", connections,
    ];

    /// <summary>The first half of the customers orders by the driver, the others by EF Core.</summary>
    private static async Task OrderAsync(WebApplication app, int customer, long[] taken, CancellationToken end)
    {
        using var client = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        while (!end.IsCancellationRequested)
        {
            var order = new Uri($"/orders/{(customer * 1_000_000L) + taken[customer]}", UriKind.Relative);
            using var request = new HttpRequestMessage(customer < Customers ? HttpMethod.Post : HttpMethod.Put, order);
            using var answer = await client.SendAsync(request, default(CancellationToken));
            var text = await answer.Content.ReadAsStringAsync(default);
            Assert.True(answer.StatusCode == HttpStatusCode.OK, $"{order}: {answer.StatusCode} {text}");
            _ = Interlocked.Increment(ref taken[customer]);
        }
    }

    /// <summary>Waits until each customer has ordered some more.</summary>
    private static async Task WaitForOrdersAsync(long[] taken, List<Task> customers)
    {
        var until = taken.Select((_, customer) => Volatile.Read(ref taken[customer]) + 20).ToArray();
        await Eventually.HoldsAsync("each customer has ordered more", HaveOrderedAsync, seconds: 60, TimeSpan.FromMilliseconds(20));

        async Task<bool> HaveOrderedAsync()
        {
            if (customers.Find(c => c.IsCompleted) is { } failed)
            {
                await failed;
            }

            return until.Index().All(wanted => Volatile.Read(ref taken[wanted.Index]) >= wanted.Item);
        }
    }

    /// <summary>The output of <c>mysqlha dsn</c>, plus the option that EF Core needs.</summary>
    private async Task<string> ConnectionStringAsync(string authority, int port)
    {
        var account = cluster.Client!;
        var (exit, printed, errors) = await MysqlhaProgram.RunAsync(
        [
            "dsn", .. Dsn.OptionsFor(port), "--driver", "mysqlconnector",
            "--user", account.User, "--database", "shop", "--write-ca", authority,
        ]);
        Assert.True(exit == 0, errors);
        return $"{printed.Trim().Replace("PASSWORD", account.Password, StringComparison.Ordinal)};Allow User Variables=True";
    }
}
