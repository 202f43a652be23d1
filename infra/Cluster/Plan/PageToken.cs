using System.Security.Cryptography;
using System.Text;

namespace MySqlHa.Infra.Plan;

/// <summary>The token in the output pageUrl. It may only read.</summary>
internal static class PageToken
{
    public const string Name = "stack-page";

    /// <summary>A command. Prints a new token.</summary>
    public const string New = $"{Paths.Tool} token new --name {Name} --role read";

    /// <summary>Its line in the agents' file of tokens.</summary>
    public static string Line(string token) =>
        $"{Name} read sha256:{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(token)))}\n";

    /// <summary>Browsers send a fragment to no server, and the page sends the token only over TLS.</summary>
    public static string Url(string address, string token) => $"https://{address}:{Ports.Http}/#token={token}";
}
