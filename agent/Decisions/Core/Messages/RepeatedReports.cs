using System.Buffers.Text;
using System.Collections.Concurrent;
using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>
/// Decodes frames like <see cref="PeerCodec"/>. Most reports of a quiet node differ from its last one only in their number, and comparing
/// their bytes costs far less than parsing them. Thread-safe.
/// </summary>
public sealed class RepeatedReports
{
    /// <summary>Bounds the memory for each node. Longer reports are parsed each time.</summary>
    private const int LongestKept = 16 * 1024;

    private readonly ConcurrentDictionary<NodeId, Kept> _last = new();

    public PeerMessage Decode(NodeId from, ReadOnlySpan<byte> frame)
    {
        if (_last.TryGetValue(from, out var last) && last.SequenceIn(frame) is { } sequence)
        {
            return new ReportFrame(last.Report with { Stamp = last.Report.Stamp with { Sequence = sequence } });
        }

        var message = PeerCodec.Decode(frame);
        if (message is ReportFrame { Report: var report } && frame.Length <= LongestKept && Kept.Of(report, frame) is { } kept)
        {
            _last[from] = kept;
        }

        return message;
    }

    /// <summary>A report, and the bytes of its frame before and after its number.</summary>
    private sealed record Kept(MemberReport Report, byte[] Before, byte[] After)
    {
        /// <summary>Null: the frame has another form than this version writes.</summary>
        public static Kept? Of(MemberReport report, ReadOnlySpan<byte> frame)
        {
            var start = System.Text.Encoding.ASCII.GetBytes(
                FormattableString.Invariant($"\"stamp\":{{\"life\":{report.Stamp.Life},\"sequence\":"));
            var at = frame.IndexOf(start);
            if (at < 0)
            {
                return null;
            }

            var rest = frame[(at + start.Length)..];
            var isItsNumber = Utf8Parser.TryParse(rest, out long sequence, out var digits) && sequence == report.Stamp.Sequence;
            return isItsNumber ? new Kept(report, frame[..^rest.Length].ToArray(), rest[digits..].ToArray()) : null;
        }

        /// <summary>Null: the frame differs in more than the number.</summary>
        public long? SequenceIn(ReadOnlySpan<byte> frame)
        {
            if (!frame.StartsWith(Before) || frame[Before.Length..] is not [>= (byte)'1' and <= (byte)'9', ..] rest)
            {
                return null;
            }

            return Utf8Parser.TryParse(rest, out long sequence, out var digits) && rest[digits..].SequenceEqual(After) ? sequence : null;
        }
    }
}
