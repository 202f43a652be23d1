using System.IO.Compression;
using System.Text;
using System.Text.RegularExpressions;
using MySqlHa.Model;

namespace MySqlHa.Importing;

/// <summary>A file, folder, zip archive or pipe, as files in the order of loading.</summary>
public sealed partial class DumpSource(string name) : IDisposable
{
    /// <summary>Metadata is read into memory, and a small compressed file can have any size.</summary>
    private const FileAttributes Unvisited = FileAttributes.Hidden | FileAttributes.ReparsePoint;
    private const int MaxMetadata = 64 << 20;

    /// <summary>Ends files that include each other.</summary>
    private const int MaxDepth = 16;

    /// <summary>Those of a 64-bit number.</summary>
    private const int MaxDigits = 20;

    private Stream? _archive;

    /// <summary>Finds a file by its path within the dump's folder; null: there is none.</summary>
    private Func<string, DumpFile?> _find = _ => null;

    public string Name => name;

    public List<DumpFile> Files { get; private set; } = [];

    /// <summary>Files of a folder that are not loaded.</summary>
    public List<string> Ignored { get; } = [];

    /// <summary>The numbers of rows in mydumper's metadata.</summary>
    public Dictionary<TableName, long> StatedRows { get; } = [];

    /// <summary>The scripts that are left out because of their folder or compression, unless another one has included them.</summary>
    public SortedSet<string> LeftOut { get; } = new(StringComparer.Ordinal);

    /// <summary>It can be read only once, so it cannot be checked in advance.</summary>
    public bool IsPipe { get; private init; }

    public static DumpSource OfPipe(string name, Stream pipe) =>
        new(name) { IsPipe = true, Files = [new DumpFile(name, 0, () => pipe)] };

    /// <summary>Throws <see cref="ImportException"/>.</summary>
    public static DumpSource Open(string path)
    {
        var source = new DumpSource(Path.GetFileName(Path.TrimEndingDirectorySeparator(path)));
        try
        {
            var root = Directory.Exists(path)
                ? path
                : Path.GetDirectoryName(Path.GetFullPath(path))!;
            source._find = relative => FileIn(root, relative);
            if (Directory.Exists(path))
            {
                var folder = new DirectoryInfo(path);
                source.Ignored.AddRange(folder.EnumerateDirectories().Select(one => one.Name));
                var everywhere = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = Unvisited };
                var inner = folder.EnumerateDirectories("*", new EnumerationOptions()).Where(one => one.LinkTarget is null)
                    .SelectMany(one => one.EnumerateFiles("*", everywhere)).Select(file => Path.GetRelativePath(path, file.FullName));
                source.LeftOut.UnionWith(inner.Where(file => Script().IsMatch(file)));
                var files = folder.EnumerateFiles();
                source.Arrange(files.Select(f => new DumpFile(f.Name, f.Length, f.OpenRead)));
                return source;
            }

            var stream = File.OpenRead(path);
            source._archive = stream;
            if (!stream.CanSeek)
            {
                return OfPipe(path, stream);
            }

            var isZip = stream.ReadByte() == 'P' && stream.ReadByte() == 'K';
            if (isZip)
            {
                source.AddZip(stream);
            }
            else
            {
                source.Files.Add(
                    new DumpFile(source.Name, stream.Length, () => File.OpenRead(path)));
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
        var entries = new ZipArchive(stream).Entries.Where(entry => entry.Name is [not '.', ..])
            .ToList();
        if (entries.Exists(entry => entry.IsEncrypted))
        {
            throw new ImportException(
                new Place(name), "the archive has a password; unpack it first");
        }

        Files = [.. entries.Select(entry => new DumpFile(entry.FullName, entry.Length, entry.Open) { Crc = entry.Crc32 })];
        var all = Files;
        var folders = all.Select(file => Path.GetDirectoryName(file.Name) ?? "");
        var top = folders.MinBy(folder => folder.Length) ?? "";
        _find = relative => all.Find(file => file.Name == Path.Combine(top, relative));
        if (Files.Count != 1)
        {
            Arrange(Files);
        }
    }

    /// <summary>Returns the file that a <c>source</c> line names. Throws <see cref="ImportException"/>.</summary>
    public DumpFile Include(Place place, string path, int depth)
    {
        var file = Find(path)
            ?? throw new ImportException(
                place,
                $"{Quoted.Of(path)} is no file in the dump's folder; put it there, and name it without '..' or a symbolic link");
        var isLoadedAnyway = Files.Exists(other => other.Name == file.Name);
        if (depth >= MaxDepth || isLoadedAnyway)
        {
            throw new ImportException(
                place,
                $"{Quoted.Of(path)} would be loaded again; remove the line, or pass only the main file");
        }

        _ = LeftOut.Remove(file.Name);
        return file;
    }

    public void Dispose() => _archive?.Dispose();

    private static DumpFile? FileIn(string root, string relative)
    {
        for (var part = relative; part.Length > 0; part = Path.GetDirectoryName(part)!)
        {
            var path = Path.Combine(root, part);
            if (!Path.Exists(path) || new FileInfo(path).LinkTarget is not null)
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
        Path.GetExtension(file.Name) is ".gz" or ".zst"
            ? Path.GetFileNameWithoutExtension(file.Name)
            : Path.GetFileName(file.Name);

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
        var text = new StringBuilder();
        var piece = new char[4096];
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

        var scripts = all.Where(
            file => Plain(file).EndsWith(".sql", StringComparison.OrdinalIgnoreCase));
        Files = [.. scripts.OrderBy(Rank).ThenBy(PaddedName, StringComparer.Ordinal)];
        var others = all.Except(Files).ToList();
        RefuseTextRows(others);
        RefuseDuplicates();

        var names = others.Select(file => file.Name);
        Ignored.AddRange(names.Where(file => !file.EndsWith("metadata", StringComparison.Ordinal)));
        LeftOut.UnionWith(names.Where(file => Script().IsMatch(file)));
        var hasMetadata = others.Exists(file => Plain(file) is "metadata" or "metadata.partial");
        if (hasMetadata || Files.Exists(file => Rank(file) == 0))
        {
            var metadata = others.Find(file => Plain(file) == "metadata");
            ReadMydumper(metadata is null ? "" : TextOf(metadata));
            return;
        }

        OrderByNeeds();
    }

    /// <summary>Makes numbers in names sort by their values.</summary>
    private static string PaddedName(DumpFile file) =>
        Digits().Replace(file.Name, number => number.Value.PadLeft(MaxDigits, '0'));

    private void RefuseTextRows(List<DumpFile> others)
    {
        var scripts = Files.Select(Plain).ToHashSet();
        if (others.Find(file => HasRows(Plain(file))) is { } rows)
        {
            throw new ImportException(
                new Place(rows.Name),
                "the rows of this dump are not SQL; make a dump with INSERT statements");
        }

        bool HasRows(string file) => Path.GetExtension(file) switch
        {
            ".txt" or ".dat" or ".csv" => scripts.Contains(Path.ChangeExtension(file, ".sql")),
            ".tsv" => file.Contains('@'),
            _ => false,
        };
    }

    private void RefuseDuplicates()
    {
        var counts = Files.CountBy(file => (Path.GetDirectoryName(file.Name), Plain(file)));
        if (counts.FirstOrDefault(count => count.Value > 1).Key is (_, { } twice))
        {
            throw new ImportException(
                new Place(twice), "it is there both packed and unpacked; remove one of the files");
        }
    }

    /// <summary>A file that another one includes is loaded only there.</summary>
    private void OrderByNeeds()
    {
        var outlines = Files.ConvertAll(file => new FileOutline(file));
        var included = outlines.SelectMany(outline => outline.Includes)
            .Select(path => Find(path)?.Name)
            .OfType<string>()
            .ToHashSet();
        _ = Ignored.RemoveAll(
            ignored => included.Any(path => path == ignored || path.Split('/')[0] == ignored));
        var independent = outlines.FindAll(outline => !included.Contains(outline.File.Name));
        Files = FileOutline.InOrder(independent);
    }

    private void ReadMydumper(string metadata)
    {
        if (!metadata.Contains("Finished dump at", StringComparison.Ordinal))
        {
            throw new ImportException(
                new Place(name),
                "the dump is cut off: it has no file 'metadata' that says that mydumper finished; copy or make it again");
        }

        foreach (Match section in Section().Matches(metadata))
        {
            var table = new TableName(section.Groups[1].Value, section.Groups[2].Value);
            StatedRows[table] = long.Parse(section.Groups[3].ValueSpan, provider: null);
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

            Files[number] = file with
            {
                Schema = schemas.GetValueOrDefault(key, key),
                Settings = new() { HasAllKeys = true },
            };
        }
    }

    [GeneratedRegex(@"\.sql(\.(gz|zst|xz|bz2|lz4|lz|lzma|lzo|br|7z|zip|rar|z|gpg|age|enc))*$", RegexOptions.IgnoreCase)]
    private static partial Regex Script();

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
