using System.Security.Cryptography;

namespace MySqlHa.Transport;

/// <summary>
/// An encrypted datagram: <c>version 1 · key id 4 · salt 16 · counter 8 · AES-256-GCM(sender's node id 16 · payload) · tag 16</c>. The
/// header before the ciphertext is authenticated with it.
/// </summary>
/// <remarks>
/// A GCM nonce must never repeat under one key. So the key here is not the ring's gossip key, but one derived from it (HKDF-SHA256) with a
/// salt of 128 random bits. Each process generates a salt when it starts, and when it begins to use another ring key, and sends it in the
/// header. So every process has its own key: among 2^32 process starts, two share a salt with a probability of 2^-65. The nonce is a 64-bit
/// counter, which does not repeat while the process lives.
/// Replays: for each salt a sliding window of counters refuses datagrams that were accepted before, for as long as the receiver remembers
/// the sender. After the receiver's restart, or once the sender is forgotten, an old datagram is accepted again. It has no more effect than
/// a late packet. Gossip orders states by incarnation, and answers by the number of their question. An answer about a lease or the epochs
/// names a question, and an agent never uses such a number again, even after a restart. Raft messages name their term, in which a restarted
/// node neither leads nor is a candidate. Agents read no other messages from datagrams. Clocks are not compared, because a machine with a
/// wrong clock must not drop out of the ring.
/// </remarks>
internal static class DatagramFormat
{
    /// <summary>High nibble: this protocol. Low nibble: its version.</summary>
    internal const byte Version = 0xA1;

    internal const byte ProtocolMask = 0xF0;
    internal const int KeyIdAt = 1;
    internal const int KeyIdBytes = 4;
    internal const int SaltAt = KeyIdAt + KeyIdBytes;
    internal const int SaltBytes = 16;
    internal const int CounterAt = SaltAt + SaltBytes;
    internal const int HeaderBytes = CounterAt + sizeof(ulong);
    internal const int SenderBytes = 16;
    internal const int TagBytes = 16;
    internal const int NonceBytes = 12;
    internal const int Overhead = HeaderBytes + SenderBytes + TagBytes;

    /// <summary>
    /// In bytes. With 61 bytes of overhead and the headers of IPv4 and udp these are 1489 bytes, which fit into one Ethernet packet.
    /// </summary>
    internal const int MaxPayload = 1400;

    internal static byte[] KeyId(RingKey key) => Convert.FromHexString(key.Fingerprint)[..KeyIdBytes];

    internal static AesGcm CipherOf(RingKey key, ReadOnlySpan<byte> salt)
    {
        Span<byte> processKey = stackalloc byte[32];
        HKDF.DeriveKey(HashAlgorithmName.SHA256, key.GossipKey, processKey, salt, "mysqlha ring gossip process 1"u8);
        return new AesGcm(processKey, TagBytes);
    }

    internal static void WriteNonce(Span<byte> nonce, ReadOnlySpan<byte> header)
    {
        nonce[..(NonceBytes - sizeof(ulong))].Clear();
        header[CounterAt..HeaderBytes].CopyTo(nonce[(NonceBytes - sizeof(ulong))..]);
    }
}
