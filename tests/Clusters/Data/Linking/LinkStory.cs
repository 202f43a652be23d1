using System.Text.Json;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Links;
using Xunit;

namespace MySqlHa.Tests.Clusters.Linking;

/// <summary>A test with an old server and a new cluster.</summary>
public abstract class LinkStory(SandboxCluster cluster, ITestOutputHelper output) : IAsyncDisposable
{
    private protected const int Refused = 4;

    private const string SettingsAdvice = "applications would get other results than on the source; run 'mysqlha ";

    private protected SandboxCluster Cluster => cluster;

    private protected OldServer Old { get; } = new();

    private protected string[] Source => [$"admin@{OldServer.Host}", "--password-file", Old.PasswordFile, "--source-ca", Old.CaFile];

    public async ValueTask DisposeAsync()
    {
        await Old.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    private protected void Say(string line) => output.WriteLine($"{DateTime.UtcNow:T} {line}");

    private protected async Task NewClusterAsync(params string[] options)
    {
        await cluster.RecreateAsync(options);
        _ = await cluster.HealthyAsync(within: 120);
    }

    private protected async Task<(int Exit, string Said)> LinkAsync(params string[] words)
    {
        var (exit, said, errors) = await SandboxProgram.TryAsync(["link", .. words]);
        Say($"link {words[0]}: {said}{errors}".TrimEnd());
        return (exit, said + errors);
    }

    private protected async Task<string> LinkAsync(int exit, params string[] words)
    {
        var done = await LinkAsync(words);
        await cluster.AssertAsync(done.Exit == exit, $"exit code {done.Exit}: {done.Said}");
        return done.Said;
    }

    /// <summary>Waits as long as the copy, the lag or the comparison advances, and three minutes more.</summary>
    private protected async Task<LinkView> UntilAsync(string what, Func<LinkView, bool> holds)
    {
        for (var (deadline, last, leastLag) = (DateTime.MaxValue, "", double.MaxValue); ; await Task.Delay(250))
        {
            var json = (await cluster[1].ViewAsync()).GetProperty("link");
            var link = json.Deserialize(ViewJson.Default.LinkView);
            if (link is not null && holds(link))
            {
                return link;
            }

            leastLag = link?.LagSeconds is { } lag && lag < leastLag - 20 ? lag : leastLag;
            var lags = leastLag < double.MaxValue ? $"lag {(int)leastLag} s" : "";
            var copyStep = link is { Phase: LinkPhase.Copying, WaitsFor: [var step] } ? step : "";
            var now = FormattableString.Invariant($"{link?.Phase} {link?.Copied:0.00} {link?.Compared:0.0} {lags} {link?.Problem}");
            if (now + copyStep != last)
            {
                (deadline, last) = (DateTime.UtcNow.AddMinutes(3), now + copyStep);
                Say($"{now} {string.Join("; ", link?.WaitsFor ?? [])}");
            }

            await cluster.AssertAsync(DateTime.UtcNow < deadline, $"not in time: {what}: {json}");
        }
    }

    private protected async Task<LinkView> ReadyAsync()
    {
        await TakeSettingsAsync(await UntilAsync("at most settings are in the way", link => link.WaitsFor.All(IsAboutSettings)));
        return await UntilAsync("nothing is in the way", link => link.WaitsFor.IsEmpty);
    }

    /// <summary>Takes the source's settings over, with the command that the link names.</summary>
    private protected static async Task TakeSettingsAsync(LinkView link)
    {
        foreach (var why in link.WaitsFor.Where(IsAboutSettings))
        {
            await SandboxProgram.RunAsync(why[SettingsAdvice.Length..why.IndexOf("', or", StringComparison.Ordinal)].Split(' '));
        }
    }

    private static bool IsAboutSettings(string obstacle) => obstacle.StartsWith(SettingsAdvice, StringComparison.Ordinal);

    /// <summary>On a busy machine a change of direction may be refused or undone because of its time limit.</summary>
    private protected async Task<string> ChangeAsync(string verb, Customers? customers = null)
    {
        for (var attempt = 1; ; attempt++)
        {
            _ = await ReadyAsync();
            var since = customers?.Now;
            var (exit, said) = await LinkAsync(verb);
            await Task.Delay(1000);
            Say(FormattableString.Invariant($"longest pause of the clients: {customers?.LongestPause(since!.Value).TotalSeconds:0.00} s"));
            if (exit == 0)
            {
                return said;
            }

            await cluster.AssertAsync(exit == Refused && attempt < 10, said);
        }
    }

    /// <summary>Every server has the same rows, and among them every acknowledged order.</summary>
    private protected async Task AssertEqualAsync(Customers customers)
    {
        await customers.StopAsync();
        await using (var writable =
            await SqlClient.OpenAsync(MysqlDriver.Remote(SandboxCluster.AddressOf(1), 6446, "shop", "shop"), 30))
        {
            await writable.ExecuteAsync("ALTER EVENT my_shop.tick DISABLE; DO SLEEP(1); INSERT my_shop.ticks (server) VALUES ('last')");
        }

        const string Last = "SELECT COUNT(*) FROM my_shop.ticks WHERE server = 'last'";
        await Support.Eventually.HoldsAsync("the old server has the last row", async () => await Old.AskAsync(Last) == "1");
        await using var old = await Old.ConnectAsync();
        var expected = await OldShop.ReadAsync(old);
        var orders = (await old.QueryAsync("SELECT token FROM my_shop.orders")).Select(r => r.Number("token")).ToList();
        Say($"{customers.Count} orders acknowledged in {(int)customers.Now.TotalSeconds} s, {orders.Count} stored");
        Assert.NotEmpty(customers.Acknowledged);
        Assert.Empty(customers.Acknowledged.Select(write => write.Id).Except(orders));
        Assert.Equal($"{orders.Count}", await Old.AskAsync("SELECT SUM(n) FROM my_shop.counters"));
        Assert.Equal("0", await Old.AskAsync("SELECT COUNT(*) FROM my_shop.ticks WHERE server = 'disabled'"));
        foreach (var node in SandboxCluster.Numbers)
        {
            await using var copy =
                await SqlClient.OpenAsync(MysqlDriver.Remote(SandboxCluster.AddressOf(node), 3306, "shop", "shop"), 30);
            await Support.Eventually.HoldsAsync("the node has the last row", async () => (await copy.RowAsync(Last)).First == "1");
            Assert.Equal(expected, await OldShop.ReadAsync(copy));
        }
    }
}
