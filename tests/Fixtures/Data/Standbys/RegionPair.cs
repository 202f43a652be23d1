using System.Globalization;
using System.Text.Json.Nodes;
using MySqlHa.Backups;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Fixtures.Standbys;

/// <summary>
/// A primary and a standby around one place for backups. Each reaches it in its own way, which can be cut: a symbolic link to a folder,
/// or a proxy in front of a bucket.
/// </summary>
/// <param name="store">Null: the place is a folder.</param>
internal sealed class RegionPair(S3Server? store = null) : IAsyncDisposable
{
    public const string NeedsMinio = "needs tools/fetch-conda minio";

    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(80);

    private readonly TemporaryDirectory _home = new();
    private readonly string _prefix = $"t{Guid.NewGuid():N}";
    private readonly Dictionary<Region, S3Proxy> _proxies = [];

    public Region Primary { get; private set; } = new("127.0.6.11");

    public Region Standby { get; private set; } = new("127.0.6.21");

    /// <summary>For a second standby, a second primary, or a restore.</summary>
    public Region Third { get; } = new("127.0.6.31");

    public string Folder => _home.File("backups");

    public string Key => _home.File("backup.key");

    private Region[] All => [Primary, Standby, Third];

    private string Bucket => $"s3://{S3Server.Bucket}/{_prefix}";

    public string Credentials => _home.File("credentials");

    public static bool WritesTurn(string method, string path) => method == "PUT" && path.Contains("/turn/", StringComparison.Ordinal);

    public async Task StartAsync(int primaryNodes = 1, int standbyNodes = 1)
    {
        await StartPrimaryAsync(primaryNodes);
        await StartStandbyAsync(Standby, standbyNodes);
    }

    /// <summary>Removes the sandboxes of an interrupted run, and creates the place.</summary>
    public async Task PrepareAsync()
    {
        _ = ThreadPool.SetMinThreads(96, 96); // each writer blocks a thread
        await DownAsync();
        _ = Directory.CreateDirectory(Folder);
        BackupKeyFile.Create(Key, new BackupKeys([BackupKey.Make()]));
        await File.WriteAllTextAsync(
            Credentials, $"[default]\naws_access_key_id = {S3Server.KeyId}\naws_secret_access_key = {S3Server.Secret}\n");
    }

    /// <summary>Returns when the primary has the tables of <see cref="Shop"/>, and a base copy.</summary>
    public async Task StartPrimaryAsync(int nodes)
    {
        await PrepareAsync();
        await CreateAsync(Primary, nodes, isStandby: false);
        await OpenShopAsync(Primary);
    }

    /// <summary>Returns when the standby can be promoted.</summary>
    public async Task StartStandbyAsync(Region region, int nodes)
    {
        await CreateAsync(region, nodes, isStandby: true);
        await UntilReadyAsync(region);
    }

    /// <summary>Creates a single node with <c>up --standby-of</c> and the bucket's options. It cannot be cut off.</summary>
    public async Task StartStandbyByCommandAsync()
    {
        _ = await Standby.RunAsync(
            "up", "--nodes", "1", "--timing", Region.Timing,
            "--standby-of", Bucket, "--key", Key, "--endpoint", $"{store!.Address}", "--credentials", Credentials);
        await UntilReadyAsync(Standby);
    }

    public async Task RejoinAsync()
    {
        var needsCopy = (await Standby.ViewAsync()).Standby?.Lost?.Transactions.IsEmpty == false;
        var copiedAfter = needsCopy ? DateTimeOffset.UtcNow : default;
        _ = await Standby.RunAsync("standby", "rejoin", "--accept-data-loss");
        await UntilReadyAsync(Standby, copiedAfter);
    }

    /// <summary>Promotes the standby, and exchanges the two names. Returns what the command says about the promotion.</summary>
    public async Task<JsonNode> PromoteAsync(params string[] options)
    {
        var promotion = await Standby.PromoteAsync(options);
        ExchangeNames();
        return promotion;
    }

    public void ExchangeNames() => (Primary, Standby) = (Standby, Primary);

    public S3Proxy ProxyOf(Region region) => _proxies[region];

    public IBackupStorage OpenBucket() => BackupAddress.Parse(Bucket).Open(new S3Options(store!.Address, null, Credentials));

    /// <param name="silently">The bucket answers no request. Otherwise it refuses each at once.</param>
    public void Cut(Region region, bool silently = false)
    {
        if (store is null)
        {
            File.Delete(LinkOf(region));
            return;
        }

        ProxyOf(region).Inject((_, _) => silently ? new Fault(FaultKind.Silence) : Fault.Answer(503, "ServiceUnavailable"));
    }

    public void Connect(Region region)
    {
        if (store is null)
        {
            _ = Directory.CreateSymbolicLink(LinkOf(region), Folder);
            return;
        }

        ProxyOf(region).Inject((_, _) => Fault.None);
    }

    /// <summary>Restores a moment of one side from the bucket into <see cref="Third"/>, and starts that.</summary>
    public async Task RestoreAsync(Region region, DateTimeOffset moment)
    {
        Third.Configure(nodes: 1, "adopt: true");
        var cluster = (await region.ViewAsync()).ClusterId;
        var to = moment.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'", CultureInfo.InvariantCulture);
        var (exit, output, errors) = await MysqlhaProgram.RunAsync(
            TimeSpan.FromMinutes(10),
            "restore", "--backups", Bucket, "--key", Key, "--endpoint", $"{store!.Address}", "--credentials", Credentials,
            "--cluster", cluster, "--to", to, "--mysqld", MysqldOnThisMachine.Mysqld,
            "--data", Third.Nodes[0].MysqlDirectory);
        Assert.True(exit == 0, output + errors);
        await Third.StartAsync();
    }

    /// <summary>Waits until all servers of both sides have the same tables and rows. No client may write meanwhile.</summary>
    public Task UntilEqualAsync(double seconds = 300) => Shop.UntilEqualAsync(Primary, Standby, seconds);

    public async ValueTask DisposeAsync()
    {
        foreach (var region in All)
        {
            TestContext.Current.TestOutputHelper?.WriteLine(region.LogTails());
        }

        await DownAsync();
        foreach (var proxy in _proxies.Values)
        {
            await proxy.DisposeAsync();
        }

        _home.Dispose();
    }

    public static async Task OpenShopAsync(Region primary)
    {
        await primary.UntilWholeAsync();
        await primary.UntilRowAsync("SELECT 1", "1");
        await primary.DoAsync(Shop.Tables);
        _ = await primary.RunAsync("backup", "now", "--queue");
    }

    private static async Task UntilReadyAsync(Region standby, DateTimeOffset copiedAfter = default)
    {
        await standby.UntilViewAsync(
            "it follows", view => view.Standby is { Phase: StandbyPhase.Following, HasPassword: true }, seconds: 400);
        await standby.UntilWholeAsync();
        await standby.UntilRowAsync("SELECT COUNT(*) FROM shop.totals", $"{Shop.Chains}");
        await standby.UntilViewAsync("it has backed itself up", view => view.Backups?.Copied > copiedAfter);
    }

    private async Task DownAsync() =>
        await Task.WhenAll(All.Where(region => region.Nodes.Count > 0).Select(region => region.RunAsync("down")));

    private string LinkOf(Region region) => _home.File(region.Place.BaseIp);

    private async Task CreateAsync(Region region, int nodes, bool isStandby)
    {
        if (store is null)
        {
            Connect(region);
            var option = isStandby ? "--standby-of" : "--backup";
            _ = await region.RunAsync("up", "--nodes", $"{nodes}", "--timing", Region.Timing, option, LinkOf(region));
            return;
        }

        var proxy = await S3Proxy.StartAsync(store!.Address);
        proxy.Latency = Latency;
        _proxies.Add(region, proxy);
        region.Configure(
            nodes,
            isStandby ? "standby-of: auto" : "",
            "backup:", $"  to: {Bucket}", $"  key: {Key}", $"  endpoint: {proxy.Address}", $"  credentials: {Credentials}", "  rate: 200");
        await region.StartAsync();
    }
}
