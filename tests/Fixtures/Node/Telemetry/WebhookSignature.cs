using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using MySqlHa.Runtime;
using Xunit;

namespace MySqlHa.Tests.Fixtures.Telemetry;

/// <summary>Verifies webhooks as a receiver does.</summary>
internal static class WebhookSignature
{
    /// <summary>Verifies the signature as a receiver would.</summary>
    internal static bool IsSigned(Receiver.Request request, string secret, int within = 60)
    {
        var parts = request.Headers["MySqlHa-Signature"].Split(',').Select(p => p.Split('=', 2)).ToDictionary(p => p[0], p => p[1]);
        var signed = Encoding.UTF8.GetBytes(parts["t"] + ".").Concat(request.Body).ToArray();
        var age = DateTimeOffset.UtcNow.ToUnixTimeSeconds() - long.Parse(parts["t"], System.Globalization.CultureInfo.InvariantCulture);
        var right = Convert.ToHexStringLower(HMACSHA256.HashData(Encoding.UTF8.GetBytes(secret), signed));
        return age >= 0 && age < within && right == parts["v1"];
    }
}
