using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;
using MySqlHa.Transport;

namespace MySqlHa.Sessions;

/// <summary>What an agent writes for the proxy of its node. A proxy of an earlier version may read it too.</summary>
/// <param name="Identity">If it changes, the agent starts a new proxy.</param>
/// <param name="Certificate">With its private key, as PEM.</param>
public sealed record NodeProxyFile(
    string Identity,
    string Node,
    string Name,
    string Listen,
    string Agent,
    TimeSpan Wait,
    int MostClients,
    string Token,
    string Authority,
    string Certificate,
    bool LostLockSparesJob = false);

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(NodeProxyFile))]
public sealed partial class NodeProxyJson : JsonSerializerContext;

/// <summary>Runs the proxy of a node, by the file that its agent keeps up to date.</summary>
public static class NodeProxy
{
    public static string FileIn(string data) => Path.Combine(data, "run", "proxy", "settings.json");

    public static ProxyControl ControlOf(string data) => new(FileIn(data));

    public static Task RunAsync(string data, Action<string> log, CancellationToken stopping)
    {
        SystemCertificates.Ignore();
        var file = Read(data) ?? throw new IOException(
            $"{FileIn(data)} cannot be read; start the agent, which starts its proxy");
        var certificate = ProxyCertificate.Of(file.Certificate);
        var agent = IPEndPoint.Parse(file.Agent);
        var options = new SessionProxyOptions
        {
            Name = file.Name,
            Node = file.Node,
            Listen = IPEndPoint.Parse(file.Listen),
            Agents = [new DnsEndPoint($"{agent.Address}", agent.Port)],
            Access = Access,
            Certificate = () => certificate,
            Wait = file.Wait,
            MostClients = file.MostClients,
            LostLockSparesJob = file.LostLockSparesJob,
            Log = log,
        };
        return ProxyProcess.RunAsync(options, ControlOf(data), file.Identity, Refresh, stopping);

        AgentAccess Access()
        {
            var tls = Authorities.Verifying(
                ApiCertificate.ServerName,
                shown => new Authorities(file.Authority).Issued(shown, ApiCertificate.Subject));
            return new AgentAccess(file.Token, ApiCertificate.ServerName, tls);
        }

        bool Refresh()
        {
            var before = file;
            file = Read(data) ?? file;
            try
            {
                if (file.Certificate != before.Certificate)
                {
                    certificate = ProxyCertificate.Of(file.Certificate);
                }
            }
            catch (Exception e) when (e is CryptographicException or ArgumentException)
            {
                log($"the new certificate cannot be used, so the old one stays: {e.Message}");
            }

            return File.Exists(FileIn(data));
        }
    }

    private static NodeProxyFile? Read(string data)
    {
        try
        {
            var json = File.ReadAllBytes(FileIn(data));
            return JsonSerializer.Deserialize(json, NodeProxyJson.Default.NodeProxyFile);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            return null;
        }
    }
}
