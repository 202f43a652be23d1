using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.Credentials;
using Amazon.Runtime.Signing;
using MySqlHa.Model;

namespace MySqlHa.Cloud;

/// <summary>
/// Calls AWS. The SDK's core finds the credentials and signs; five calls do not justify the libraries of three services in every agent.
/// Nothing is repeated, because the next run comes in a minute.
/// </summary>
/// <param name="endpoint">Takes the place of all services; null: those of the region.</param>
public sealed partial class AwsApi(string region, Uri? endpoint, Func<AWSCredentials> credentials)
{
    private const int LongestQuote = 400;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    public static AwsApi OfMachine(string region)
    {
        Uri? endpoint = null;
        if (Environment.GetEnvironmentVariable("AWS_ENDPOINT_URL") is { Length: > 0 } url)
        {
            var isUrl = Uri.TryCreate(url, UriKind.Absolute, out endpoint) && endpoint.Scheme is "http" or "https";
            if (!isUrl)
            {
                throw new WatchException($"AWS_ENDPOINT_URL '{url}' cannot be used: give a URL with https:// or http://");
            }
        }

        return new AwsApi(region, endpoint, () => DefaultAWSCredentialsIdentityResolver.GetCredentials());
    }

    public Uri AddressOf(string service) =>
        endpoint ?? new Uri($"https://{service}.{region}.{RegionEndpoint.GetBySystemName(region).PartitionDnsSuffix}/");

    public Task<string> CloudWatchAsync(string action, Dictionary<string, string> values, CancellationToken cancellation) =>
        QueryAsync("monitoring", "2010-08-01", action, values, cancellation);

    public Task<string> Ec2Async(string action, Dictionary<string, string> values, CancellationToken cancellation) =>
        QueryAsync("ec2", "2016-11-15", action, values, cancellation);

    public async Task<JsonObject> SecretsAsync(string action, JsonObject values, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, AddressOf("secretsmanager"));
        request.Content = new StringContent(values.ToJsonString(), new MediaTypeHeaderValue("application/x-amz-json-1.1"));
        request.Headers.Add("X-Amz-Target", $"secretsmanager.{action}");
        var answer = await SendAsync("secretsmanager", action, request, cancellation);
        try
        {
            return JsonNode.Parse(answer) as JsonObject ?? throw new JsonException();
        }
        catch (JsonException)
        {
            throw new WatchException($"the answer to {action} is no JSON object; check what answers at {request.RequestUri}");
        }
    }

    [GeneratedRegex("""(?:<Code>|"__type"\s*:\s*")([\w.]+)""")]
    private static partial Regex ErrorCode();

    private async Task<string> QueryAsync(
        string service, string version, string action, Dictionary<string, string> values, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, AddressOf(service));
        request.Content = new FormUrlEncodedContent([new("Action", action), new("Version", version), .. values]);
        return await SendAsync(service, action, request, cancellation);
    }

    private async Task<string> SendAsync(string service, string action, HttpRequestMessage request, CancellationToken cancellation)
    {
        try
        {
            using var transport = new SocketsHttpHandler { AllowAutoRedirect = false };
            using var signer = new SigV4SigningHandler(credentials(), RegionEndpoint.GetBySystemName(region), service, transport);
            using var http = new HttpClient(signer) { Timeout = Timeout };
            using var response = await http.SendAsync(request, cancellation);
            var answer = await response.Content.ReadAsStringAsync(cancellation);
            if (response.IsSuccessStatusCode)
            {
                return answer;
            }

            // An error about the signature goes on, in further lines, with the request's session token.
            var reason = answer.Split("The Canonical String")[0];
            var quote = PlainText.OneLine(reason[..Math.Min(reason.Length, LongestQuote)]);
            throw new WatchException($"AWS refused {action} with status {(int)response.StatusCode}: {quote}; check the machine's role")
            {
                AwsCode = ErrorCode().Match(answer).Groups[1].Value,
            };
        }
        catch (Exception e) when (e is AmazonClientException or AmazonServiceException)
        {
            throw new WatchException($"there are no credentials for {action}: {PlainText.OneLine(e.Message)}; give the machine a role");
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !cancellation.IsCancellationRequested)
        {
            throw new WatchException($"{request.RequestUri} does not answer {action}: {e.Message}; check the machine's route to it");
        }
    }
}
