using System.IO.Compression;
using System.Text;
using System.Text.RegularExpressions;
using MySqlHa.Model;

namespace MySqlHa.Importing;

/// <summary>A file, folder, zip archive or pipe, as files in the order of loading.</summary>
internal sealed partial class DumpSource(string name) : IDisposable
{
    private const int MaxMetadata = 64 << 20;
    private const int MaxDepth = 16;
    private Stream? _archive;

    /// <summary>Finds a file by its path within the dump's folder; null: there is none.</summary>
    private Func<string, DumpFile?> _find = _ => null;

    public string Name => name;

    public List<DumpFile> Files { get; private set; } = [];

    /// <summary>Files of a folder that are not loaded.</summary>
    public List<string> Ignored { get; } = [];

    /// <summary>The numbers of rows in mydumper's metadata.</summary>
    public Dictionary<TableName, long> StatedRows { get; } = [];

    /// <summary>It can be read only once, so it cannot be checked in advance.</summary>
    public bool IsPipe { get; private init; }

    public static DumpSource OfPipe(string name, Stream pipe) => new(name) { IsPipe = true, Files = [new DumpFile(name, 0, () => pipe)] };

    /// <summary>Throws <see cref="ImportException"/>.</summary>
    public static DumpSource Open(string path)
    {
        var source = new DumpSource(Path.GetFileName(Path.TrimEndingDirectorySeparator(path)));
        try
        {
            var root = Directory.Exists(path) ? path : Path.GetDirectoryName(Path.GetFullPath(path))!;
            source._find = relative => FileIn(root, relative);
            if (Directory.Exists(path))
            {
                source.Ignored.AddRange(new DirectoryInfo(path).EnumerateDirectories().Select(folder => folder.Name));
                source.Arrange(new DirectoryInfo(path).EnumerateFiles().Select(f => new DumpFile(f.Name, f.Length, f.OpenRead)));
                return source;
            }

            var stream = source._archive = File.OpenRead(path);
            if (!stream.CanSeek)
            {
                return OfPipe(path, stream);
            }

            if (stream.ReadByte() == 'P' && stream.ReadByte() == 'K')
            {
                source.AddZip(stream);
            }
            else
            {
                source.Files.Add(new DumpFile(source.Name, stream.Length, () => File.OpenRead(path)));
            }

            return source;
        }
        catch (Exception e) when (e is ImportException || DumpFile.IsUnreadable(e))
        {
            source.Dispose();
            throw e as ImportException ?? DumpFile.Unreadable(new Place(path), e);
        }
    }

    public void AddZip(Stream stream)
    {
        var entries = new ZipArchive(stream).Entries.Where(entry => entry.Name is [not '.', ..]).ToList();
        if (entries.Exists(entry => entry.IsEncrypted))
        {
            throw new ImportException(new Place(name), "the archive has a password; unpack it first");
        }

        Files = [.. entries.Select(entry => new DumpFile(entry.FullName, entry.Length, entry.Open) { Crc = entry.Crc32 })];
        var all = Files;
        var top = all.Select(file => Path.GetDirectoryName(file.Name) ?? "").MinBy(folder => folder.Length) ?? "";
        _find = relative => all.Find(file => file.Name == Path.Combine(top, relative));
        if (Files.Count != 1)
        {
            Arrange(Files);
        }
    }

    /// <summary>Returns the file that a <c>source</c> line names. Throws <see cref="ImportException"/>.</summary>
    public DumpFile Include(Place place, string path, int depth)
    {
        var file = Find(path) ?? throw new ImportException(
            place, $"{Quoted.Of(path)} is no file in the dump's folder; put it there, and name it without '..' or a symbolic link");
        var isLoadedAnyway = Files.Exists(other => other.Name == file.Name);
        return depth < MaxDepth && !isLoadedAnyway ? file
            : throw new ImportException(place, $"{Quoted.Of(path)} would be loaded again; remove the line, or pass only the main file");
    }

    public void Dispose() => _archive?.Dispose();

    private static DumpFile? FileIn(string root, string relative)
    {
        for (var part = relative; part.Length > 0; part = Path.GetDirectoryName(part)!)
        {
            if (!Path.Exists(Path.Combine(root, part)) || new FileInfo(Path.Combine(root, part)).LinkTarget is not null)
            {
                return null;
            }
        }

        var file = new FileInfo(Path.Combine(root, relative));
        return file.Exists ? new DumpFile(relative, file.Length, file.OpenRead) : null;
    }

    private DumpFile? Find(string path)
    {
        var parts = path.Split('/', '\\').Where(part => part != ".").ToList();
        var staysWithin = parts.TrueForAll(part => part is not ("" or ".."));
        return staysWithin ? _find(string.Join('/', parts)) : null;
    }

    /// <summary>The name without its folder and the ending of its compression.</summary>
    private static string Plain(DumpFile file) =>
        Path.GetExtension(file.Name) is ".gz" or ".zst" ? Path.GetFileNameWithoutExtension(file.Name) : Path.GetFileName(file.Name);

    /// <summary>Views may call routines, and triggers must not fire for the dump's rows.</summary>
    private static int Rank(DumpFile file) => Kind().Match(Plain(file)).Groups[1].Value switch
    {
        "schema-create" => 0,
        "schema" => 1,
        "schema-post" or "routines" => 3,
        "schema-view" => 4,
        "schema-triggers" => 5,
        _ => 2,
    };

    private static string TextOf(DumpFile file)
    {
        using var reader = new StreamReader(file.Unpack().Text);
        var (text, piece) = (new StringBuilder(), new char[4096]);
        while (text.Length < MaxMetadata && reader.Read(piece) is > 0 and var count)
        {
            _ = text.Append(piece, 0, count);
        }

        return text.ToString();
    }

    private void Arrange(IEnumerable<DumpFile> found)
    {
        var all = found.Where(file => !Plain(file).StartsWith('.')).ToList();
        if (all.Exists(file => Plain(file) == ShellDump.Index))
        {
            Files = new ShellDump(all, TextOf).Files();
            return;
        }

        Files =
        [
            .. all.Where(file => Plain(file).EndsWith(".sql", StringComparison.OrdinalIgnoreCase)).OrderBy(Rank)
                .ThenBy(file => Digits().Replace(file.Name, number => number.Value.PadLeft(20, '0')), StringComparer.Ordinal),
        ];
        var (others, names) = (all.Except(Files).ToList(), Files.Select(Plain).ToHashSet());
        bool HasRows(string file) =>
            (Path.GetExtension(file) is ".txt" or ".dat" or ".csv" && names.Contains(Path.ChangeExtension(file, ".sql")))
            || (Path.GetExtension(file) == ".tsv" && file.Contains('@'));
        if (others.Find(file => HasRows(Plain(file))) is { } rows)
        {
            throw new ImportException(new Place(rows.Name), "the rows of this dump are not SQL; make a dump with INSERT statements");
        }

        if (Files.CountBy(file => (Path.GetDirectoryName(file.Name), Plain(file))).FirstOrDefault(n => n.Value > 1).Key is (_, { } twice))
        {
            throw new ImportException(new Place(twice), "it is there both packed and unpacked; remove one of the files");
        }

        Ignored.AddRange(others.Select(file => file.Name).Where(file => !file.EndsWith("metadata", StringComparison.Ordinal)));
        if (others.Exists(file => Plain(file) is "metadata" or "metadata.partial") || Files.Exists(file => Rank(file) == 0))
        {
            ReadMydumper(others.Find(file => Plain(file) == "metadata") is { } metadata ? TextOf(metadata) : "");
            return;
        }

        var outlines = Files.ConvertAll(file => new FileOutline(file));
        var included = outlines.SelectMany(outline => outline.Includes).Select(path => Find(path)?.Name).OfType<string>().ToHashSet();
        _ = Ignored.RemoveAll(ignored => included.Any(path => path == ignored || path.Split('/')[0] == ignored));
        Files = FileOutline.InOrder(outlines.FindAll(outline => !included.Contains(outline.File.Name)));
    }

    private void ReadMydumper(string metadata)
    {
        if (!metadata.Contains("Finished dump at", StringComparison.Ordinal))
        {
            throw new ImportException(
                new Place(name), "the dump is cut off: it has no file 'metadata' that says that mydumper finished; copy or make it again");
        }

        foreach (Match table in Section().Matches(metadata))
        {
            StatedRows[new TableName(table.Groups[1].Value, table.Groups[2].Value)] = long.Parse(table.Groups[3].ValueSpan, provider: null);
        }

        // File names have a substitute for a schema's name with special characters.
        var schemas = new Dictionary<string, string>();
        foreach (var (number, file) in Files.ToList().Index())
        {
            var key = Prefix().Match(Plain(file)).Value;
            if (Rank(file) == 0 && CreatedSchema().Match(TextOf(file)) is { Success: true } created)
            {
                schemas[key] = created.Groups[1].Value.Replace("``", "`", StringComparison.Ordinal);
            }

            Files[number] = file with { Schema = schemas.GetValueOrDefault(key, key), Settings = new() { HasAllKeys = true } };
        }
    }

    [GeneratedRegex(@"(?:^|[-_])(schema(?:-[a-z]+)?|routines)\.sql$")]
    private static partial Regex Kind();

    [GeneratedRegex(@"^.*?(?=\.|-schema-[a-z]+\.sql$)")]
    private static partial Regex Prefix();

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Digits();

    [GeneratedRegex("DATABASE [^`]{0,40}`((?:[^`]|``){1,64})`")]
    private static partial Regex CreatedSchema();

    [GeneratedRegex(@"(?m)^\[`([^`]+)`\.`([^`]+)`\][^\[]*?^rows ?= ?([0-9]{1,18})")]
    private static partial Regex Section();
}
