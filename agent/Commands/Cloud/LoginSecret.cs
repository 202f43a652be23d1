using System.Globalization;
using System.Text.Json.Nodes;
using MySqlHa.Configuration;
using MySqlHa.Model;

namespace MySqlHa.Cloud;

/// <summary>
/// Keeps the application's login in Secrets Manager. Only the leader writes. A new version becomes current only in place of the one with
/// which it was compared, so a node that was held up cannot put an old password back.
/// </summary>
internal sealed class LoginSecret(LoginSettings settings, AwsApi aws, Action<string> say)
{
    private const string Current = "AWSCURRENT";
    private const string Offered = "OFFERED";

    public async Task KeepAsync(ClusterView view, string clientFile, CancellationToken cancellation)
    {
        if (view.Leader != view.Self || !view.Verdict.Commits())
        {
            return;
        }

        // Until a standby has its primary's accounts and password, client.cnf holds a login that will not work.
        if (view.Standby is { HasData: false } or { ReadOnly: true, HasPassword: false })
        {
            return;
        }

        var (text, rotation) = await ReadAsync(view, clientFile, cancellation);
        var own = LoginVersion.Of(view.ClusterId, rotation, view.Epoch, text);
        var (currentId, stored) = await DescribeAsync(own.Cluster, cancellation);
        var isReplaced = stored.Exists(version => version.Epoch > own.Epoch);
        if (isReplaced)
        {
            return;
        }

        var newest = stored.Select(v => v.Rotation).Concat(view.Members.Select(m => m.PasswordRotation?.Number ?? 0)).Max();
        if (rotation < newest)
        {
            throw new WatchException($"{clientFile} has rotation {rotation} of the password, but {newest} exists, so the secret stays;"
                + " if this lasts, run 'mysqlha user rotate'");
        }

        var isUpToDate = LoginVersion.Parse(currentId ?? "") is { } current && current with { Epoch = own.Epoch } == own;
        if (!isUpToDate)
        {
            await ReplaceAsync(currentId, own, text, cancellation);
            say($"{settings.Secret} has the login of rotation {rotation}");
        }
    }

    private static bool IsCurrent(JsonNode? stages) => stages is JsonArray all && all.Any(stage => $"{stage}" == Current);

    private async Task<(string Text, long Rotation)> ReadAsync(ClusterView view, string clientFile, CancellationToken cancellation)
    {
        var lines = await File.ReadAllLinesAsync(clientFile, cancellation);
        string? After(string start) => Array.Find(lines, line => line.StartsWith(start, StringComparison.Ordinal))?[start.Length..];
        if (After("user=") is not { Length: > 0 } user || After("password=") is not { Length: > 0 } password
            || !long.TryParse(After("# rotation ") ?? "0", NumberStyles.None, CultureInfo.InvariantCulture, out var rotation))
        {
            throw new WatchException($"{clientFile} holds no login; restart the agent, which writes it again");
        }

        var login = new JsonObject
        {
            ["engine"] = "mysql",
            ["host"] = settings.Host,
            ["port"] = ProxySettings.SessionsPort,
            ["username"] = user,
            ["password"] = password,
            ["dbClusterIdentifier"] = view.ServiceGroup.Group,
        };
        return (login.ToJsonString(), rotation);
    }

    private async Task<(string? CurrentId, List<LoginVersion> Stored)> DescribeAsync(string cluster, CancellationToken cancellation)
    {
        var described = await aws.SecretsAsync("DescribeSecret", new JsonObject { ["SecretId"] = settings.Secret }, cancellation);
        var versions = described["VersionIdsToStages"] as JsonObject ?? [];
        var stored = versions.Select(v => LoginVersion.Parse(v.Key)).OfType<LoginVersion>().Where(v => v.Cluster == cluster);
        return (versions.FirstOrDefault(v => IsCurrent(v.Value)).Key, [.. stored]);
    }

    private async Task ReplaceAsync(string? currentId, LoginVersion version, string text, CancellationToken cancellation)
    {
        var offer = new JsonObject
        {
            ["SecretId"] = settings.Secret,
            ["ClientRequestToken"] = $"{version}",
            ["SecretString"] = text,
            ["VersionStages"] = new JsonArray(JsonValue.Create(Offered)),
        };
        var put = await aws.SecretsAsync("PutSecretValue", offer, cancellation);
        if (IsCurrent(put["VersionStages"]))
        {
            return; // a secret's first version
        }

        // AWS refuses this if another version than the named one is current by now.
        var move = new JsonObject
        {
            ["SecretId"] = settings.Secret,
            ["VersionStage"] = Current,
            ["MoveToVersionId"] = $"{version}",
        };
        if (currentId is not null)
        {
            move["RemoveFromVersionId"] = currentId;
        }

        _ = await aws.SecretsAsync("UpdateSecretVersionStage", move, cancellation);
    }
}
