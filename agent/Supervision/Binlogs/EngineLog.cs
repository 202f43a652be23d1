using System.Text.RegularExpressions;

namespace MySqlHa.Supervision;

/// <summary>A table that was created with InnoDB although another engine was requested.</summary>
/// <param name="Table">The table's name with its schema.</param>
public sealed record ReplacedEngine(string Table, string Engine);

/// <summary>Finds in the binary logs of a running leader the tables for which another engine than InnoDB was requested.</summary>
public sealed partial class EngineLog(string dataDirectory)
{
    /// <summary>No more of a statement than this is read.</summary>
    private const int LongestStatement = 1 << 20;
    private const string Name = "(?:`(?:[^`]|``)+`|[^\\s`.(]+)";
    private readonly BinlogPosition _position = new(dataDirectory);

    /// <summary>Skips everything that was written so far.</summary>
    public void SkipToEnd()
    {
        if (BinlogArchive.LogFiles(dataDirectory, "binlog").LastOrDefault() is { } last)
        {
            _position.Set(last, new FileInfo(last).Length);
        }
    }

    /// <summary>Reads the events since the last call. Throws <see cref="SupervisionException"/> if a log cannot be read.</summary>
    public IReadOnlyList<ReplacedEngine> ReadNew(CancellationToken cancellation)
    {
        var found = new List<ReplacedEngine>();
        _position.ReadNew(
            log =>
            {
                while (log.Next())
                {
                    if (log.Type == BinlogEvent.Query && BinlogQuery.Read(log.Body(LongestStatement), LongestStatement) is { } query
                        && In(query.Schema, query.Text) is { } replaced)
                    {
                        found.Add(replaced);
                    }
                }

                return log.End;
            },
            cancellation);
        return found;
    }

    /// <summary>Null: the statement makes or changes no permanent table, or wants InnoDB.</summary>
    internal static ReplacedEngine? In(string schema, string statement)
    {
        var table = Table().Match(statement);
        if (!table.Success)
        {
            return null;
        }

        // The last match counts, because each partition may name the engine too. Quoted text is ignored.
        var engine = Engine().Matches(Quoted().Replace(statement, " ")).LastOrDefault()?.Groups["engine"].Value ?? "InnoDB";
        var name = string.Join(
            '.', Part().Matches(table.Groups["name"].Value).Select(p => p.Value.Trim('`').Replace("``", "`", StringComparison.Ordinal)));
        return engine.Equals("InnoDB", StringComparison.OrdinalIgnoreCase) ? null
            : new ReplacedEngine(name.Contains('.', StringComparison.Ordinal) ? name : $"{schema}.{name}", engine);
    }

    [GeneratedRegex($@"^(?:\s|/\*(?!!).*?\*/)*(?:CREATE|ALTER)\s+TABLE\s+(?:IF\s+NOT\s+EXISTS\s+)?(?<name>{Name}(?:\s*\.\s*{Name})?)",
        RegexOptions.IgnoreCase | RegexOptions.Singleline | RegexOptions.CultureInvariant)]
    private static partial Regex Table();

    [GeneratedRegex(Name, RegexOptions.CultureInvariant)]
    private static partial Regex Part();

    [GeneratedRegex(@"'(?:[^'\\]|\\.|'')*'|""(?:[^""\\]|\\.|"""")*""|`(?:[^`]|``)*`|/\*(?!!).*?\*/",
        RegexOptions.Singleline | RegexOptions.CultureInvariant)]
    private static partial Regex Quoted();

    [GeneratedRegex(@"\bENGINE\s*=\s*(?<engine>\w+)|"
        + @"\bENGINE\s+(?<engine>MyISAM|MRG_MYISAM|MERGE|MEMORY|HEAP|ARCHIVE|CSV|BLACKHOLE|FEDERATED|EXAMPLE)\b",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Engine();
}
