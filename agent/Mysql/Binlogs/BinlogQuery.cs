using System.Buffers.Binary;
using System.Text;
using MySqlHa.SqlText;
using static MySqlHa.Binlogs.EventLayout;

namespace MySqlHa.Binlogs;

/// <summary>
/// A statement in a binary log. <paramref name="EngineCommits"/>: it was logged with an engine's transaction id, as an atomic change of the
/// data dictionary. Without this event InnoDB rolls it back at its next start.
/// </summary>
public sealed record BinlogQuery(string Schema, string Text, bool EngineCommits)
{
    /// <summary>Beyond this length an event has only statement text, of which only the beginning matters.</summary>
    public const int LongestHead = FixedLength + ushort.MaxValue + byte.MaxValue + 1 + LongestText + ChecksumLength;

    private const int FixedLength = 13;
    private const int LongestText = 320; // fits the end of an XA transaction with the longest possible names
    private const byte SqlMode = 1;
    private const byte CharacterSets = 4;
    private const byte TimeZone = 5;
    private const byte UpdatedSchemas = 12;
    private const byte LoggedWithXid = 17;
    private const byte TooManySchemas = 254;

    /// <summary>The statement begins, divides or ends a transaction, and changes nothing itself.</summary>
    public bool OnlyFrames => Text.Split(' ', 2)[0] is "BEGIN" or "COMMIT" or "SAVEPOINT" or "XA";

    /// <summary>The session's SQL mode.</summary>
    public SqlDialect Dialect { get; private init; }

    /// <summary>The statement has used a time zone, and the log says only that it was that of the server's machine.</summary>
    public bool UsesSystemZone { get; private init; }

    /// <summary>The beginning of the text, for messages.</summary>
    public string Beginning => Text.Length <= 100 ? Text : Text[..100];

    /// <param name="body">The event's body. If it is truncated, so is the text.</param>
    /// <param name="longest">The maximum length of the text.</param>
    /// <returns>Null if the format is unknown.</returns>
    public static BinlogQuery? Read(ReadOnlySpan<byte> body, int longest = LongestText)
    {
        // thread 4, time 4, length of the schema's name 1, error 2, length of the variables 2
        if (body.Length < FixedLength)
        {
            return null;
        }

        var variables = BinaryPrimitives.ReadUInt16LittleEndian(body[11..]);
        var text = FixedLength + variables + body[8] + 1;
        if (text + ChecksumLength > body.Length)
        {
            return null;
        }

        var status = body.Slice(FixedLength, variables);
        var hasCollation = BinaryPrimitives.TryReadUInt16LittleEndian(Variable(status, CharacterSets), out var collation);
        var client = new SqlDialect(CharacterSet: hasCollation ? NameOf(collation) : "");
        var statement = client.Decode(body[text..Math.Min(body.Length - ChecksumLength, text + longest)]);
        var schema = Encoding.UTF8.GetString(body.Slice(FixedLength + variables, body[8]));
        _ = BinaryPrimitives.TryReadUInt32LittleEndian(Variable(status, SqlMode), out var mode);
        return new BinlogQuery(schema, statement, !Variable(status, LoggedWithXid).IsEmpty)
        {
            Dialect = new SqlDialect(NoBackslashEscapes: (mode & (1 << 20)) != 0, AnsiQuotes: (mode & 4) != 0),
            UsesSystemZone = Variable(status, TimeZone).StartsWith("\u0006SYSTEM"u8),
        };
    }

    public LoggedStatement ToStatement() => new(Schema, Text, Dialect);

    /// <summary>The character set of a collation, as far as it matters for <see cref="SqlDialect"/>.</summary>
    private static string NameOf(int collation) => collation switch
    {
        33 or 45 or 46 or 63 or 76 or 83 or (>= 192 and <= 247) or >= 255 => "utf8mb4",
        5 or 8 or 15 or 31 or 47 or 48 or 49 or 94 => "latin1",
        13 or 88 or 95 or 96 => "sjis",
        1 or 28 or 84 or 87 or 248 or 249 or 250 => "gbk",
        _ => "other",
    };

    /// <summary>The bytes from the value of a status variable on; empty: it is missing. A value's length depends on its code.</summary>
    private static ReadOnlySpan<byte> Variable(ReadOnlySpan<byte> variables, byte code)
    {
        try
        {
            while (variables.Length > 0 && variables[0] != code)
            {
                variables = variables[(LengthOf(variables) ?? variables.Length)..];
            }

            return variables.IsEmpty ? [] : variables[1..];
        }
        catch (Exception e) when (e is ArgumentOutOfRangeException or IndexOutOfRangeException)
        {
            return [];
        }
    }

    private static int? LengthOf(ReadOnlySpan<byte> variable) => variable[0] switch
    {
        0 or 3 or 10 => 1 + 4, // flags, auto-increment, size at the source
        1 or 9 => 1 + 8, // sql mode, tables of a multi-update
        4 => 1 + 6, // character sets
        5 or 6 => 2 + variable[1], // time zone, catalog
        7 or 8 or 18 => 1 + 2, // names of months, collations
        11 => 2 + variable[1] + 1 + variable[2 + variable[1]], // invoker: user and host
        UpdatedSchemas => SchemasLength(variable),
        13 => 1 + 3, // microseconds
        16 or 19 or 20 => 1 + 1, // three switches
        _ => null,
    };

    private static int SchemasLength(ReadOnlySpan<byte> variable)
    {
        var length = 2;
        for (var names = variable[1] == TooManySchemas ? 0 : variable[1]; names > 0; names--)
        {
            var end = variable[length..].IndexOf((byte)0);
            ArgumentOutOfRangeException.ThrowIfNegative(end);
            length += end + 1;
        }

        return length;
    }
}
