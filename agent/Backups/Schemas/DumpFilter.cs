using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using System.Text.RegularExpressions;

namespace MySqlHa.Backups;

/// <summary>
/// Copies a dump without the definers of views, routines and triggers, so that the account that loads it becomes the definer, as with
/// docs/dump.sed. Changes of the schema's character set, which surround some routines and triggers, apply to the schema that is loaded.
/// Lines with rows are copied unchanged, whatever their length.
/// </summary>
internal static partial class DumpFilter
{
    /// <summary>The beginnings of lines that may name a definer or the schema.</summary>
    private static readonly byte[][] Definitions = ["CREATE "u8.ToArray(), "/*!"u8.ToArray(), "ALTER DATABASE `"u8.ToArray()];

    private static readonly int LongestBeginning = Definitions.Max(d => d.Length);

    /// <param name="dump">The output of mysqldump.</param>
    /// <param name="load">Receives the filtered dump. It stays open.</param>
    /// <param name="report">Called with the number of bytes that were copied so far.</param>
    /// <param name="cancellation">Ends the copying.</param>
    public static async Task CopyAsync(Stream dump, Stream load, Action<long> report, CancellationToken cancellation)
    {
        var reader = PipeReader.Create(dump, new StreamPipeReaderOptions(bufferSize: 1 << 16, leaveOpen: true));
        var (passed, isInLine) = (0L, false);
        while (true)
        {
            var read = await reader.ReadAsync(cancellation);
            var rest = read.Buffer;
            while (Take(ref rest, ref isInLine, read.IsCompleted) is { } piece)
            {
                foreach (var part in piece)
                {
                    await load.WriteAsync(part, cancellation);
                }
            }

            passed += read.Buffer.Length - rest.Length;
            report(passed);
            reader.AdvanceTo(rest.Start, rest.End);
            if (read.IsCompleted && rest.IsEmpty)
            {
                await load.FlushAsync(cancellation);
                return;
            }
        }
    }

    /// <summary>Returns the next bytes to write; null: more have to be read first.</summary>
    private static ReadOnlySequence<byte>? Take(ref ReadOnlySequence<byte> rest, ref bool isInLine, bool isLast)
    {
        if (rest.IsEmpty)
        {
            return null;
        }

        var end = rest.PositionOf((byte)'\n') is { } at ? rest.GetPosition(1, at) : default(SequencePosition?);
        if (!isInLine && end is null && !isLast && (rest.Length < LongestBeginning || IsDefinition(rest)))
        {
            return null;
        }

        var isDefinition = !isInLine && IsDefinition(rest);
        var line = rest.Slice(0, end ?? rest.End);
        rest = rest.Slice(line.End);
        isInLine = end is null;
        return isDefinition ? new ReadOnlySequence<byte>(WithoutNames(line.ToArray())) : line;
    }

    private static bool IsDefinition(ReadOnlySequence<byte> line)
    {
        var beginning = line.Slice(0, Math.Min(line.Length, LongestBeginning)).ToArray();
        return Definitions.Any(d => beginning.AsSpan().StartsWith(d));
    }

    /// <summary>Latin-1 maps each byte to one character and back, so text in any encoding is preserved.</summary>
    private static byte[] WithoutNames(byte[] line) =>
        Encoding.Latin1.GetBytes(Names().Replace(Encoding.Latin1.GetString(line), "", 1));

    [GeneratedRegex(" DEFINER=`(?:[^`]|``)+`@`(?:[^`]|``)+`|(?<=^ALTER DATABASE) `(?:[^`]|``)+`")]
    private static partial Regex Names();
}
