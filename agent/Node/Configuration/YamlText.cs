using System.Collections.Immutable;
using System.Text;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace MySqlHa.Configuration;

/// <summary>Parses YAML into raw values with file and line. No other class uses the YAML library.</summary>
internal static class YamlText
{
    /// <summary>Nesting levels, including the document itself; twice what the deepest key needs.</summary>
    private const int MaxDepth = 12;

    /// <summary>In characters; a thousand times a usual file.</summary>
    private const int MaxLength = 1 << 20;

    /// <summary>Of a longer file, reads only as much as <see cref="Read"/> needs to refuse it.</summary>
    public static string Load(string path)
    {
        using var file = File.OpenText(path);
        var text = new StringBuilder();
        Span<char> block = stackalloc char[4096];
        for (int count; text.Length <= MaxLength && (count = file.Read(block)) > 0;)
        {
            _ = text.Append(block[..count]);
        }

        return text.ToString();
    }

    /// <summary>Returns the mapping in the file. If the text is not a mapping, adds a problem and returns null.</summary>
    public static RawMap? Read(string text, string path, List<ConfigurationProblem> problems)
    {
        var name = Path.GetFileName(path);
        if (text.Length > MaxLength)
        {
            problems.Add(new ConfigurationProblem(path, "", "is too long", $"a file of at most {MaxLength >> 20} MiB; check its name"));
            return null;
        }

        var stream = new YamlStream();
        var scanner = new Scanner(new StringReader(text));
        try
        {
            if (Unwanted(new Parser(scanner)) is var (line, why, allowed))
            {
                problems.Add(new ConfigurationProblem(path, "", why, allowed, $"{name} line {line}"));
                return null;
            }

            stream.Load(new StringReader(text));
        }
        catch (YamlException e)
        {
            var why = (e.InnerException ?? e).Message;
            var first = e.Start == Mark.Empty ? scanner.CurrentPosition.Line : e.Start.Line; // the error about a tab has no place
            var where = $"{name} line {first}{(e.End.Line > first ? $" to {e.End.Line}" : "")}";
            problems.Add(new ConfigurationProblem(path, "", $"is not YAML: {why}", "one mapping of keys to values", where));
            return null;
        }
        catch (Exception e) when (e is InvalidOperationException or ArgumentException)
        {
            // The library throws these for some malformed texts, without a line number.
            problems.Add(new ConfigurationProblem(path, "", $"is not YAML: {e.Message}", "one mapping of keys to values", name));
            return null;
        }

        if (stream.Documents.Count == 0)
        {
            return new RawMap([], name);
        }

        if (stream.Documents is [{ RootNode: YamlMappingNode root }])
        {
            return (RawMap)Raw(root, name, Path.GetDirectoryName(Path.GetFullPath(path))!);
        }

        problems.Add(new ConfigurationProblem(path, "", "is not one mapping", "one mapping of keys to values", name));
        return null;
    }

    /// <summary>
    /// Finds aliases, anchors and deep nesting. No configuration needs them, and they can crash a reader: an alias may refer to a node that
    /// contains it, and a few lines of aliases can expand to more than the memory can hold. Also finds what editors and web pages put in
    /// place of quotes and spaces, which would silently become part of a path or a setting.
    /// </summary>
    private static (long Line, string Why, string Allowed)? Unwanted(Parser parser)
    {
        for (var depth = 0; parser.MoveNext();)
        {
            switch (parser.Current)
            {
                case AnchorAlias { Start.Line: var line }:
                    return (line, "has an alias (*name)", "the value itself");
                case NodeEvent { Anchor.IsEmpty: false, Start.Line: var line }:
                    return (line, "has an anchor (&name)", "values without one");
                case Scalar { Style: ScalarStyle.Plain, Value: ['“' or '”' or '„' or '‘' or '’' or '«', ..], Start.Line: var line }:
                    return (line, "has typographic quotation marks", "\" or '");
                case Scalar { Style: ScalarStyle.Plain, Start.Line: var line } plain when plain.Value.Contains('\u00A0'):
                    return (line, "has a no-break space (U+00A0)", "an ordinary space");
            }

            depth += parser.Current!.NestingIncrease;
            if (depth > MaxDepth)
            {
                return (parser.Current.Start.Line, "is nested too deep", $"at most {MaxDepth} levels");
            }
        }

        return null;
    }

    private static RawValue Raw(YamlNode node, string file, string directory)
    {
        var where = $"{file} line {node.Start.Line}";
        return node switch
        {
            YamlScalarNode { Style: ScalarStyle.Plain, Value: null or "" or "~" or "null" or "Null" or "NULL" } =>
                new RawText("", where, directory) { IsNothing = true },
            YamlScalarNode scalar => new RawText(scalar.Value ?? "", where, directory),
            YamlSequenceNode list => new RawList([.. list.Children.Select(i => Raw(i, file, directory))], where),
            YamlMappingNode map => new RawMap(
                [.. map.Children.Select(c => (Key(c.Key), Raw(c.Value, file, directory)))],
                where),
            _ => new RawText(node.ToString(), where, directory),
        };
    }

    private static string Key(YamlNode key) => key is YamlScalarNode scalar ? scalar.Value ?? "" : key.ToString();
}
