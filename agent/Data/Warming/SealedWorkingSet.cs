using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using MySqlHa.Connections;

namespace MySqlHa.Warming;

/// <summary>Encrypts a working set, because it has values of keys, and monitoring accounts can read every session's variables.</summary>
internal static class SealedWorkingSet
{
    private const int NonceLength = 12;
    private const int TagLength = 16;

    /// <param name="agent">Its password is the same on all nodes, and follows from the cluster's secret.</param>
    public static string Seal(List<HotIndex> set, ServerAccess agent)
    {
        var plain = JsonSerializer.SerializeToUtf8Bytes(set, WorkingSetJson.Default.ListHotIndex);
        var bytes = new byte[NonceLength + TagLength + plain.Length];
        RandomNumberGenerator.Fill(bytes.AsSpan(..NonceLength));
        using var cipher = CipherOf(agent);
        cipher.Encrypt(bytes.AsSpan(..NonceLength), plain, bytes.AsSpan((NonceLength + TagLength)..), bytes.AsSpan(NonceLength, TagLength));
        return Convert.ToBase64String(bytes);
    }

    public static List<HotIndex> Open(string text, ServerAccess agent)
    {
        var bytes = Convert.FromBase64String(text);
        var plain = new byte[bytes.Length - NonceLength - TagLength];
        using var cipher = CipherOf(agent);
        cipher.Decrypt(bytes.AsSpan(..NonceLength), bytes.AsSpan((NonceLength + TagLength)..), bytes.AsSpan(NonceLength, TagLength), plain);
        return JsonSerializer.Deserialize(plain, WorkingSetJson.Default.ListHotIndex)!;
    }

    private static AesGcm CipherOf(ServerAccess agent) =>
        new(HMACSHA256.HashData(Encoding.UTF8.GetBytes(agent.Password), "mysqlha working set"u8), TagLength);
}
