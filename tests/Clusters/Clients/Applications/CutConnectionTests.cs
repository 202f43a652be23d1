using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Links;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Applications;

/// <summary>
/// The web application from client/README.md loses its connection at each message of an order, and once more at a
/// random later one.
/// </summary>
[Collection(AgentCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class CutConnectionTests : IDisposable
{
    private readonly CuttingRelay _relay = new(OldServer.Host);
    private readonly Random _random = new(Scale.Seed);
    private readonly List<string> _failures = [];
    private int _orders;

    [Fact]
    public async Task Each_order_succeeds_and_is_stored_once()
    {
        await using var server = new OldServer();
        await server.StartAsync(MysqldOnThisMachine.Mysqld, isRds: false, gtids: true);
        await server.DoAsync(
            "CREATE SCHEMA shop", "CREATE TABLE shop.orders (id BIGINT PRIMARY KEY)", "CREATE USER shop IDENTIFIED BY 'shop'",
            "GRANT ALL ON shop.* TO shop");
        var connections = $"Server=127.0.0.1;Port={_relay.Port};User ID=shop;Password=shop;Database=shop;Allow User Variables=True"
            + ";SSL Mode=Required";
        await using var app = WebShop.Build(WebShopTests.Arguments(connections));
        await app.StartAsync();
        using var customer = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        foreach (var resets in (bool[])[true, false])
        {
            _relay.Resets = resets;
            await CutEverywhereAsync(customer, HttpMethod.Post);
            await CutEverywhereAsync(customer, HttpMethod.Put);
        }

        Repository.None(_failures);
        Assert.Equal($"{_orders}", await server.AskAsync("SELECT COUNT(*) FROM shop.orders"));
    }

    public void Dispose() => _relay.Dispose();

    private async Task CutEverywhereAsync(HttpClient customer, HttpMethod method)
    {
        await OrderAsync(customer, method);
        var messages = _relay.Messages;
        Assert.True(messages > 5, $"an order has only {messages} messages: {string.Join('\n', _failures)}");
        for (var first = 1; first <= messages; first++)
        {
            await OrderAsync(customer, method, first);
            var afterFirst = Math.Max(1, _relay.Messages - first);
            for (var round = 0; round < Scale.Of(nightly: 3, soak: 50); round++)
            {
                await OrderAsync(customer, method, first, first + 1 + _random.Next(afterFirst));
            }
        }
    }

    private async Task OrderAsync(HttpClient customer, HttpMethod method, params int[] cuts)
    {
        _relay.CutAt(cuts);
        using var request = new HttpRequestMessage(method, $"/orders/{++_orders}");
        using var answer = await customer.SendAsync(request);
        if (!answer.IsSuccessStatusCode)
        {
            _failures.Add($"{method}, cut at {string.Join(" and ", cuts)}: {await answer.Content.ReadAsStringAsync()}");
        }
    }
}
