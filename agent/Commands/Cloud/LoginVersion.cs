using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace MySqlHa.Cloud;

/// <summary>The id of a version of the secret. It tells which login is newer, so the machines need no right to read one.</summary>
/// <param name="Cluster">A hash of the cluster's id. Another cluster counts its rotations anew.</param>
/// <param name="Content">A hash of the secret's text.</param>
internal sealed record LoginVersion(string Cluster, long Rotation, long Epoch, string Content)
{
    public static LoginVersion Of(string clusterId, long rotation, long epoch, string text) =>
        new(Hash(clusterId), rotation, epoch, Hash(text));

    /// <summary>Null: somebody else wrote this version.</summary>
    public static LoginVersion? Parse(string id) => id.Split('-') is ["mysqlha", var cluster, var first, var second, var content]
        && long.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out var rotation)
        && long.TryParse(second, NumberStyles.None, CultureInfo.InvariantCulture, out var epoch)
            ? new LoginVersion(cluster, rotation, epoch, content)
            : null;

    /// <summary>AWS requires 32 to 64 characters.</summary>
    public override string ToString() => $"mysqlha-{Cluster}-{Rotation}-{Epoch}-{Content}";

    private static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..12];
}
