using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace MySqlHa.Backups;

/// <summary>A range of a file, and its position in a part of the copy.</summary>
internal readonly record struct CopyPiece(CopiedFile File, long Offset, int InPart, int Length);

/// <summary>Maps the bytes of each file to the parts of a copy, as <see cref="BaseCopy"/> describes it.</summary>
internal sealed partial class CopyLayout
{
    public const int MaxPartLength = 256 << 20;

    private readonly ImmutableArray<CopiedFile> _files;
    private readonly long[] _ends; // of each file, in the concatenated files
    private readonly int _partLength;

    public CopyLayout(ImmutableArray<CopiedFile> files, int partLength)
    {
        _files = files;
        _partLength = partLength;
        _ends = new long[files.Length];
        for (var i = 0; i < files.Length; i++)
        {
            Length = checked(Length + files[i].Length);
            _ends[i] = Length;
        }
    }

    public long Length { get; }

    public int Parts => checked((int)((Length + _partLength - 1) / _partLength));

    /// <summary>
    /// Whether a file of a copy may have this path: it has to stay within the data directory, and be at most one folder deep.
    /// </summary>
    public static bool IsPath(string path) =>
        PathPattern().IsMatch(path) && path.Split('/').All(name => name is not ("." or ".."));

    /// <summary>
    /// Returns the layout of a manifest. Because it may be forged, it is checked first. Throws <see cref="BackupDamagedException"/>.
    /// </summary>
    /// <param name="copy">The manifest's content.</param>
    /// <param name="manifest">The manifest's name, for messages.</param>
    public static CopyLayout Of(BaseCopy copy, string manifest)
    {
        Require(
            copy.Format is BaseCopy.WithBrotli or BaseCopy.WithZstandard,
            $"has format {copy.Format}: it was written by a newer version;"
            + " use that version to read it");
        Require(
            copy.PartLength is > 0 and <= MaxPartLength,
            $"says that parts have {copy.PartLength} bytes");
        Require(!copy.Files.IsDefaultOrEmpty && !copy.Parts.IsDefault, "names no files");
        var paths = new HashSet<string>(StringComparer.Ordinal);
        var folders = new HashSet<string>(StringComparer.Ordinal);
        foreach (var file in copy.Files)
        {
            var path = file?.Path ?? "";
            var shown = Model.Quoted.Of(path);
            Require(IsPath(path), $"names a file {shown}, which is not a valid path in a data directory");
            Require(file!.Length >= 0, $"says that '{file.Path}' has {file.Length} bytes");
            Require(paths.Add(path), $"names '{file.Path}' twice");
            if (path.Split('/') is [var folder, _])
            {
                _ = folders.Add(folder);
            }
        }

        foreach (var folder in copy.Folders.IsDefault ? [] : copy.Folders)
        {
            var name = folder ?? "";
            var isSchema = IsPath(name) && !name.Contains('/', StringComparison.Ordinal);
            var shown = Model.Quoted.Of(name);
            Require(isSchema, $"names a folder {shown}, which is not a schema directory");
            _ = folders.Add(name);
        }

        var both = folders.FirstOrDefault(paths.Contains);
        Require(both is null, $"uses the same name for a file and a folder: '{both}'");
        try
        {
            var layout = new CopyLayout(copy.Files, copy.PartLength);
            var named = copy.Parts.Length;
            Require(layout.Parts == named, $"names {named} parts, and its files need {layout.Parts}");
            return layout;
        }
        catch (OverflowException)
        {
            throw new BackupDamagedException(manifest, "names files that are larger than any disk");
        }

        void Require(bool good, string why)
        {
            if (!good)
            {
                throw new BackupDamagedException(manifest, why);
            }
        }
    }

    public int LengthOf(int part) =>
        (int)Math.Min(_partLength, Length - ((long)part * _partLength));

    /// <summary>Returns the pieces of one part, in order. Empty files are in no part.</summary>
    public IEnumerable<CopyPiece> PiecesOf(int part)
    {
        var start = (long)part * _partLength;
        var at = start;
        var end = start + LengthOf(part);
        for (var file = FirstEndingAfter(at); at < end; file++)
        {
            var length = (int)(Math.Min(end, _ends[file]) - at);
            if (length > 0)
            {
                var fileStart = _ends[file] - _files[file].Length;
                yield return new CopyPiece(_files[file], at - fileStart, (int)(at - start), length);
                at += length;
            }
        }
    }

    /// <summary>Returns the index of the first file that ends after this position.</summary>
    private int FirstEndingAfter(long place)
    {
        var low = 0;
        var high = _ends.Length;
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (_ends[middle] > place)
            {
                high = middle;
            }
            else
            {
                low = middle + 1;
            }
        }

        return low;
    }

    [GeneratedRegex(@"\A[0-9A-Za-z_.#@$-]+(/[0-9A-Za-z_.#@$-]+)?\z")]
    private static partial Regex PathPattern();
}
