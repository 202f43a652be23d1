using System.Buffers.Binary;
using System.IO.Hashing;
using System.Text;
using MySqlHa.Model;
using MySqlHa.SqlText;
using static MySqlHa.Binlogs.EventLayout;

namespace MySqlHa.Binlogs;

/// <summary>
/// Before 9.0, MySQL ignores the REFERENCES of a column, and logs it. A later series would make a foreign key of it, which refuses rows
/// that the cluster has, and may delete others by a cascade. So it is replaced by spaces, and each event keeps its place.
/// </summary>
public static class IgnoredReferences
{
    private const int VersionAt = HeaderLength + 2;
    private const int VersionLength = 50;

    /// <summary>The part of a query event's body before its status variables.</summary>
    private const int FixedLength = 13;

    /// <summary>Returns the log as every series has to replay it. That is the same array if nothing has to change.</summary>
    /// <param name="log">Whole and checked events, from the magic bytes on.</param>
    public static byte[] RemovedFrom(byte[] log)
    {
        var first = BinlogReader.Magic.Length;
        if (MysqlVersions.Of(Encoding.ASCII.GetString(log, first + VersionAt, VersionLength)) is not { Major: < 9 })
        {
            return log;
        }

        var copy = log.ToArray();
        var hasChanged = false;
        var checksum = PreviousGtids.HasChecksums(log.AsSpan(0, first + (int)LengthOf(log.AsSpan(first)))) ? ChecksumLength : 0;
        for (var rest = copy.AsMemory(first); !rest.IsEmpty; rest = rest[(int)LengthOf(rest.Span)..])
        {
            hasChanged |= TypeOf(rest.Span) == BinlogEvent.Query && RemoveFrom(rest[..(int)LengthOf(rest.Span)], checksum);
        }

        return hasChanged ? copy : log;
    }

    /// <summary>The tokens of each REFERENCES that belongs to no FOREIGN KEY.</summary>
    internal static IEnumerable<int> In(SqlTokens t)
    {
        var isForeignKey = false;
        for (var at = 0; at < t.Count; at++)
        {
            if (t[at] is "FOREIGN" or "REFERENCES" && t[at - 1] is not ("." or "DROP") && t[at + 1] != ".")
            {
                var end = t[at] == "REFERENCES" && !isForeignKey ? EndOf(t, at) : at;
                isForeignKey = t[at] == "FOREIGN";
                foreach (var token in Enumerable.Range(at, end - at))
                {
                    yield return token;
                }
            }
        }
    }

    private static int EndOf(SqlTokens t, int references)
    {
        var at = references + (t[references + 2] == "." ? 4 : 2);
        at = t[at] == "(" ? t.Closing(at) + 1 : at;
        at += t[at] == "MATCH" ? 2 : 0;
        while (t[at] == "ON")
        {
            at += t[at + 2] is "SET" or "NO" ? 4 : 3;
        }

        return Math.Min(at, t.Count);
    }

    private static bool RemoveFrom(Memory<byte> query, int checksum)
    {
        var body = query.Span[HeaderLength..];

        // The reader expects room for a checksum.
        var read = BinlogQuery.Read([.. body, .. new byte[ChecksumLength - checksum]], body.Length);
        if (read is null || read.OnlyFrames || read.ToStatement() is not { Ddl: not null, Tokens: var decoded })
        {
            return false;
        }

        var start = HeaderLength + FixedLength + BinaryPrimitives.ReadUInt16LittleEndian(body[11..]) + body[8] + 1;
        var text = query[start..^checksum];
        var tokens = In(decoded).ToList();

        // The second byte of a character may look like a quote, so the bytes are read in the character set that gives the same tokens.
        var raw = ((string[])["utf8mb4", "sjis", "gbk"])
            .Select(name => new SqlTokens(text, read.Dialect with { CharacterSet = name }))
            .FirstOrDefault(t => t.Count == decoded.Count && In(t).SequenceEqual(tokens));
        if (tokens.Count == 0 || raw is null)
        {
            return false;
        }

        foreach (var token in tokens)
        {
            text.Span.Slice(raw.StartOf(token), raw.Bytes(token).Length).Fill((byte)' ');
        }

        if (checksum > 0)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(query.Span[^checksum..], Crc32.HashToUInt32(query.Span[..^checksum]));
        }

        return true;
    }
}
