using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Fixtures.Containers;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Containers;

/// <summary>The image as README.md and docs/compose.yaml start it, with podman in Docker's place. Clients come from outside.</summary>
[Trait(Tier.Name, Tier.Nightly)]
[Trait(Lane.Name, Lane.Host)]
public sealed partial class ContainerTests(ContainerFixture fixture) : IClassFixture<ContainerFixture>
{
    // A lease of one second is too short on a machine that is busy with other tests.
    private const string Timing = "balanced";

    [Fact(Skip = "needs root and podman", SkipUnless = nameof(Has.Podman), SkipType = typeof(Has))]
    public async Task The_command_of_the_readme_starts_a_cluster_that_clients_reach_through_each_failover()
    {
        var line = Repository.Lines("README.md").Single(l => l.StartsWith("docker run ", StringComparison.Ordinal));
        var words = line.Split('#')[0].Split(' ', StringSplitOptions.RemoveEmptyEntries)[2..];
        string[] strict = ["--read-only", "--cap-drop", "all", "--security-opt", "no-new-privileges"];
        var container = await fixture.RunAsync("sandbox", [.. strict, .. words, "sandbox", "--timing", Timing]);
        await container.HealthyAsync(within: 900);

        var log = await container.LogAsync();
        var (port, user) = (Number(WriteLine().Match(log).Groups[1].Value), WriteLine().Match(log).Groups[2].Value);
        var secrets = await container.RunAsync(SecretsLine().Match(log).Groups[1].Value.Split(' '));
        var password = PasswordLine().Match(secrets).Groups[1].Value;
        await Container.DoAsync(port, user, password, "CREATE DATABASE t");
        await Container.DoAsync(port, user, password, "CREATE TABLE t.kept (id INT PRIMARY KEY)");
        for (var id = 1; id <= 2; id++)
        {
            _ = await container.RunAsync("mysqlha", "sandbox", "kill-node", "leader");
            await Container.DoAsync(port, user, password, $"REPLACE INTO t.kept VALUES ({id})");
            var (_, status, _) = await Shell.RunAsync("podman", ["exec", container.Name, "mysqlha", "sandbox", "status", "--json"]);
            using var cluster = JsonDocument.Parse(status);
            var dead = cluster.RootElement.GetProperty("nodes").EnumerateArray().Single(n => n.GetProperty("agentPid").GetInt32() == 0);
            _ = await container.RunAsync("mysqlha", "sandbox", "start", dead.GetProperty("address").GetString()!, "--no-wait");
        }

        Assert.Equal(["1", "2"], await Container.ReadAsync(port, user, password, "SELECT id FROM t.kept ORDER BY id"));
        Assert.Equal(["0"], await Container.ReadAsync(6450, user, password, "SELECT @@read_only"));
        Assert.Equal(["1"], await Container.ReadAsync(6447, user, password, "SELECT @@read_only"));
        using var http = new HttpClient();
        http.DefaultRequestHeaders.Accept.ParseAdd("text/html");
        Assert.Contains("<html", await http.GetStringAsync(new Uri($"http://{Container.Host}:9631/")), StringComparison.Ordinal);
        var view = new Uri($"http://{Container.Host}:9631/view");
        using var refused = await http.GetAsync(view);
        Assert.Equal(HttpStatusCode.Unauthorized, refused.StatusCode);
        http.DefaultRequestHeaders.Authorization = new("Bearer", LinkedToken().Match(secrets).Groups[1].Value);
        Assert.Contains("node1", await http.GetStringAsync(view), StringComparison.Ordinal);
        Assert.DoesNotMatch($"mh[ar]_|{Regex.Escape(password)}", await container.LogAsync());
        await fixture.RemoveContainersAsync();
    }

    [Fact(Skip = "needs root and podman", SkipUnless = nameof(Has.Podman), SkipType = typeof(Has))]
    public async Task The_compose_file_starts_a_cluster_that_survives_killed_stopped_and_moved_containers()
    {
        var services = ComposeService.All;
        var ports = services.Where(s => s.IsNode).ToDictionary(s => s.Name, s => Number(s.Ports[0].Split(':')[1]));
        string Of(string variable) => services[0].Environment[variable];
        var nodes = new Dictionary<string, Container>();
        foreach (var node in services.Where(s => s.IsNode))
        {
            nodes[node.Name] = await StartAsync(node);
        }

        foreach (var awaited in services.SelectMany(s => s.Waits))
        {
            await nodes[awaited].HealthyAsync(within: 900);
        }

        // An application starts at this moment, and finds its schema.
        var (port, user, password, schema) = (0, Of("MYSQL_USER"), Of("MYSQL_PASSWORD"), Of("MYSQL_DATABASE"));
        async Task<long> VisitsAsync()
        {
            var rows = await Container.ReadAsync(port, user, password, $"SELECT COUNT(*) FROM {schema}.visits");
            return long.Parse(rows[0], CultureInfo.InvariantCulture);
        }

        async Task WritesGoOnAsync(string through)
        {
            port = ports[through];
            await Container.DoAsync(port, user, password, "DO 0");
            var before = await VisitsAsync();
            await Eventually.HoldsAsync("the application writes", async () => await VisitsAsync() > before, seconds: 60);
        }

        await Container.DoAsync(ports["node1"], user, password, $"CREATE TABLE {schema}.visits (at TIMESTAMP(3) PRIMARY KEY)", within: 10);
        _ = await StartAsync(services.Single(s => !s.IsNode));
        await WritesGoOnAsync("node1");
        await AllHealthyAsync(nodes);

        var leader = await LeaderAsync(nodes["node1"]);
        var other = nodes.Keys.First(n => n != leader);
        _ = await Container.PodmanAsync("kill", nodes[leader].Name);
        await WritesGoOnAsync(other);
        var next = await LeaderAsync(nodes[other]);
        Assert.NotEqual(leader, next);
        _ = await Container.PodmanAsync("start", nodes[leader].Name);
        await AllHealthyAsync(nodes);

        // Read the addresses now: a stopped container has none.
        var addresses = new Queue<string>();
        foreach (var node in nodes.Values)
        {
            const string Address = "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}";
            addresses.Enqueue((await Container.PodmanAsync("inspect", "--format", Address, node.Name)).Trim());
        }

        _ = await Container.PodmanAsync("stop", nodes[next].Name);
        Assert.Equal("0", (await Container.PodmanAsync("inspect", "--format", "{{.State.ExitCode}}", nodes[next].Name)).Trim());
        var left = nodes.Keys.First(n => n != next);
        await WritesGoOnAsync(left);
        Assert.Contains("step down", await nodes[left].RunAsync("mysqlha", "history"), StringComparison.Ordinal);
        var visits = await VisitsAsync();

        // Recreate the containers, each with another node's former address.
        await fixture.RemoveContainersAsync();
        addresses.Enqueue(addresses.Dequeue());
        foreach (var node in services.Where(s => s.IsNode))
        {
            nodes[node.Name] = await StartAsync(node, "--ip", addresses.Dequeue());
        }

        await AllHealthyAsync(nodes);
        Assert.True(await VisitsAsync() >= visits);
        await fixture.RemoveContainersAsync();
    }

    private Task<Container> StartAsync(ComposeService service, params string[] more)
    {
        string[] host = service.Host is null ? [] : ["--hostname", service.Host];
        string[] entrypoint = service.Entrypoint.Count == 0 ? [] : ["--entrypoint", JsonSerializer.Serialize(service.Entrypoint)];
        return fixture.RunAsync(
            service.Name,
            [
                "--name", service.Name, .. fixture.InNetwork(service.Name), .. more, .. host, .. entrypoint,
                .. service.Environment.Append(new("MYSQLHA_TIMING", Timing)).SelectMany(e => new[] { "-e", $"{e.Key}={e.Value}" }),
                .. service.Volumes.SelectMany(v => new[] { "-v", v }),
                .. service.Ports.SelectMany(p => new[] { "-p", p }),
                service.Image, .. service.Command,
            ]);
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private static async Task AllHealthyAsync(Dictionary<string, Container> nodes)
    {
        foreach (var node in nodes.Values)
        {
            await node.HealthyAsync(within: 300);
        }
    }

    private static async Task<string> LeaderAsync(Container asked) =>
        LeaderLine().Match(await asked.RunAsync("mysqlha", "status")).Groups[1].Value;

    [GeneratedRegex(@"write +mysql -h 127\.0\.0\.1 -P (\d+) -u (\S+) -p")]
    private static partial Regex WriteLine();

    [GeneratedRegex(@"Secrets: +docker exec \S+ (cat \S+)")]
    private static partial Regex SecretsLine();

    [GeneratedRegex(@"http://127\.0\.0\.1:9631/#token=(\S+)")]
    private static partial Regex LinkedToken();

    [GeneratedRegex(@"password +(\S+)")]
    private static partial Regex PasswordLine();

    [GeneratedRegex(@": (\S+) at \S+ leads")]
    private static partial Regex LeaderLine();
}
