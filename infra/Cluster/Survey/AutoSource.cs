using MySqlHa.Infra.Census;
using MySqlHa.Infra.Plan;
using Pulumi;

namespace MySqlHa.Infra.Survey;

/// <summary>Finds the ranges from which this computer reaches the machines: the meaning of <see cref="Settings.Auto"/>.</summary>
internal static class AutoSource
{
    /// <summary>The environment variable with the URL of another service that answers with the caller's IPv4 address.</summary>
    public const string UrlVariable = "MYSQLHA_ADDRESS_URL";

    private const string AwsUrl = "https://checkip.amazonaws.com/";

    /// <summary>A NAT gateway may have several addresses, and chooses one for each connection.</summary>
    private const int Connections = 6;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    /// <summary>Throws <see cref="RunException"/> if the public address is not found.</summary>
    /// <param name="settings">With the id of an existing VPC.</param>
    public static async Task<IReadOnlyList<Cidr>> RangesAsync(Settings settings, AwsQueries queries, ICensus census) =>
        settings.AutoKeys.Count == 0 ? []
        : settings.PublicAddresses ? await PublicAsync(settings)
        : await PrivateAsync(settings, queries, census);

    private static async Task<IReadOnlyList<Cidr>> PublicAsync(Settings settings)
    {
        var url = Environment.GetEnvironmentVariable(UrlVariable) ?? AwsUrl;
        var answers = await Task.WhenAll(Enumerable.Range(0, Connections).Select(_ => AskAsync(url)));
        List<Cidr> ranges = [.. answers.Select(answer => answer.Range).OfType<Cidr>().Distinct().OrderBy(range => range.Address)];
        if (ranges.Count == 0)
        {
            var keys = string.Join(" and ", settings.AutoKeys);
            throw new RunException(
                $"{keys} '{Settings.Auto}': {url} did not tell this computer's public address ({answers[0].Problem}), so nothing was "
                + $"changed: run this again, or set {keys} to a range that includes this computer, like 203.0.113.7/32");
        }

        return ranges;
    }

    private static async Task<(Cidr? Range, string Problem)> AskAsync(string url)
    {
        // ssh and the census use no HTTP proxy, so the address of such a proxy is of no use.
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false })
        {
            Timeout = Timeout,
            MaxResponseContentBufferSize = 1024,
        };
        try
        {
            var address = await client.GetStringAsync(new Uri(url));
            return (Cidr.OfHost(address.Trim()), "its answer is no IPv4 address");
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException or UriFormatException or NotSupportedException)
        {
            return (null, e.Message);
        }
    }

    private static async Task<IReadOnlyList<Cidr>> PrivateAsync(Settings settings, AwsQueries queries, ICensus census)
    {
        var vpc = await ExistingSurvey.RangesOfAsync(settings.Existing.VpcId!, queries);
        queries.ThrowFailures();

        // A preview needs no login, because a preview shows the ranges of the last update.
        if (settings.JumpHost is not { } host || Deployment.Instance.IsDryRun)
        {
            return vpc;
        }

        if (await census.JumpHostAddressAsync() is not { } jump)
        {
            queries.Warn(
                $"jumpHost '{host}': it did not tell its address: unless it is in {string.Join(" or ", vpc)}, add its address to "
                + string.Join(" and ", settings.AutoKeys));
            return vpc;
        }

        return vpc.Any(range => range.Contains(jump)) ? vpc : [.. vpc, jump];
    }
}
