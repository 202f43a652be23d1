using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Serialization;
using MySqlHa.Consensus;
using MySqlHa.Failover;
using MySqlHa.Gossip;

namespace MySqlHa.Core;

/// <summary>
/// Frames between nodes as bytes: one byte for the kind, then the encoding of Raft, gossip or JSON. Decoding throws only
/// <see cref="FormatException"/>, so that a frame of another version is dropped and counted, and stops no agent.
/// </summary>
public static class PeerCodec
{
    private const byte Raft = 1;
    private const byte Exchange = 2;
    private const byte Other = 3;
    private const byte Packed = 4;

    /// <summary>The longest frame: 8 MiB.</summary>
    public const int MaxBytes = 8 * 1024 * 1024;

    /// <summary>Messages are compressed from this length: 64 KiB.</summary>
    public const int WorthPacking = 64 * 1024;

    /// <summary>The longest message after decompression: 64 MiB.</summary>
    public const int MaxUnpacked = RaftMessageCodec.MaxBytes;

    public static byte[] Encode(PeerMessage message) => message switch
    {
        RaftFrame raft =>
            [Raft, (byte)raft.ClusterId.Length, .. System.Text.Encoding.ASCII.GetBytes(raft.ClusterId),
                .. RaftMessageCodec.Encode(raft.Message)],
        ExchangeFrame exchange => [Exchange, .. GossipCodec.Encode(exchange.Exchange)],
        _ => [Other, .. JsonSerializer.SerializeToUtf8Bytes(message, PeerJson.Default.PeerMessage)],
    };

    /// <summary>Compresses a frame. Long frames are long because of GTID sets, which repeat themselves a lot.</summary>
    public static byte[] Pack(ReadOnlySpan<byte> frame)
    {
        var packed = new byte[BrotliEncoder.GetMaxCompressedLength(frame.Length) + 1];
        packed[0] = Packed;
        return BrotliEncoder.TryCompress(frame, packed.AsSpan(1), out var length, quality: 3, window: 24)
            ? packed[..(1 + length)]
            : throw new InvalidOperationException($"a frame of {frame.Length} bytes cannot be packed");
    }

    public static PeerMessage Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty)
        {
            throw new FormatException("frame: empty");
        }

        try
        {
            return bytes[0] switch
            {
                Raft => DecodeRaft(bytes[1..]),
                Exchange => new ExchangeFrame(GossipCodec.DecodeExchange(bytes[1..])),
                Other => CheckComplete(JsonSerializer.Deserialize(bytes[1..], PeerJson.Default.PeerMessage)),
                Packed => Decode(Unpack(bytes[1..])),
                var kind => throw new FormatException($"frame: kind {kind} is unknown"),
            };
        }
        catch (Exception e)
            when (e is JsonException or NotSupportedException or InvalidOperationException or ArgumentException or InvalidDataException)
        {
            throw new FormatException($"frame: {e.Message}", e);
        }
    }

    /// <summary>Whether a datagram is one of these frames. Gossip messages are text and begin differently.</summary>
    public static bool IsUrgent(ReadOnlySpan<byte> datagram) => datagram is [Raft or Other, ..];

    /// <summary>Decodes a datagram. An attacker may send an old one again, so only messages that are harmless then are accepted.</summary>
    public static PeerMessage DecodeUrgent(ReadOnlySpan<byte> datagram) => Decode(datagram) is var message && Urgency.Of(message)
        ? message
        : throw new FormatException($"frame: a {message.GetType().Name} is not read from a datagram");

    /// <summary>Needs no more memory than the frame really contains, whatever length a damaged one states.</summary>
    private static ReadOnlySpan<byte> Unpack(ReadOnlySpan<byte> bytes)
    {
        using var packed = new BrotliStream(new MemoryStream(bytes.ToArray()), CompressionMode.Decompress);
        using var frame = new MemoryStream();
        var part = new byte[WorthPacking];
        while (packed.Read(part) is > 0 and var count)
        {
            if (frame.Length + count > MaxUnpacked)
            {
                throw new FormatException($"frame: the content has more than {MaxUnpacked} bytes unpacked");
            }

            frame.Write(part, 0, count);
        }

        var whole = frame.GetBuffer().AsSpan(0, (int)frame.Length);
        return whole is [Raft or Exchange or Other, ..] ? whole : throw new FormatException("frame: the packed content is not a frame");
    }

    private static RaftFrame DecodeRaft(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty || bytes.Length < 1 + bytes[0])
        {
            throw new FormatException("frame: the cluster id is cut off");
        }

        var id = System.Text.Encoding.ASCII.GetString(bytes.Slice(1, bytes[0]));
        return new RaftFrame(id, CheckApplicable(RaftMessageCodec.Decode(bytes[(1 + bytes[0])..])));
    }

    /// <summary>Refuses log entries that this agent could not apply. In its log they would stop the agent, at each start again.</summary>
    private static RaftMessage CheckApplicable(RaftMessage message)
    {
        IEnumerable<object?> held = message switch
        {
            AppendRequest append => append.Entries.Where(e => e.Kind == EntryKind.Command)
                .Select(e => JsonSerializer.Deserialize(e.Data.Span, FailoverJson.Default.ClusterCommand)),
            SnapshotRequest whole => [JsonSerializer.Deserialize(whole.Snapshot.Data.Span, FailoverJson.Default.ClusterState)],
            _ => [],
        };
        foreach (var one in held)
        {
            if ((one is null ? "a command" : MissingProperties.In(one)) is { } gap)
            {
                throw new FormatException($"frame: {gap} is missing in the log's entry");
            }
        }

        return message;
    }

    /// <summary>Checks that no required property is missing: the JSON reader leaves null in it, whatever its type says.</summary>
    private static PeerMessage CheckComplete(PeerMessage? message)
    {
        if (message is null)
        {
            throw new FormatException("frame: the message is null");
        }

        if (MissingProperties.In(message) is { } gap)
        {
            throw new FormatException($"frame: {gap} is missing");
        }

        return message is FoundingRequest { Pledge.Members.IsEmpty: true } or FoundingDone { Pledge.Members.IsEmpty: true }
            ? throw new FormatException("frame: a pledge needs members")
            : message;
    }
}

/// <summary>All messages between nodes except those of Raft and gossip, which have encodings of their own.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(PeerMessage))]
internal sealed partial class PeerJson : JsonSerializerContext;
