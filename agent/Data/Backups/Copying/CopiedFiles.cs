using System.Collections.Immutable;
using System.Globalization;
using System.Text.RegularExpressions;
using MySqlHa.Supervision;

namespace MySqlHa.Backups;

/// <summary>The files and empty folders in a stopped server's data directory that belong to a base copy.</summary>
internal sealed partial record CopiedFiles(
    ImmutableArray<CopiedFile> Files, ImmutableArray<string> EmptyFolders)
{
    /// <summary>
    /// Lists the files with InnoDB pages first, so that no page is divided between two parts. Tables with compressed rows have smaller
    /// pages, so the length of their files may not fit, and they follow the others.
    /// </summary>
    public static CopiedFiles In(string directory, int pageSize)
    {
        var everything = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = 0 };
        var files = new DirectoryInfo(directory)
            .EnumerateFiles("*", everything)
            .Select(f => new CopiedFile(Path.GetRelativePath(directory, f.FullName), f.Length))
            .Where(f => !IsPerServer(f.Path))
            .OrderBy(f => !PageCheck.HasPages(f.Path))
            .ThenBy(f => f.Length % pageSize != 0)
            .ThenBy(f => f.Path, StringComparer.Ordinal)
            .ToImmutableArray();
        if (files.FirstOrDefault(f => !CopyLayout.IsPath(f.Path)) is { } strange)
        {
            throw new CopyException(
                CopyProblem.Unfit,
                $"no base copy can be made of this data: it has a file '{strange.Path}',"
                + " not a MySQL file name");
        }

        var folders = Directory.EnumerateDirectories(directory)
            .Where(folder => !Directory.EnumerateFileSystemEntries(folder).Any())
            .Select(folder => Path.GetFileName(folder))
            .Where(name => !name.StartsWith('#'))
            .Order(StringComparer.Ordinal);
        return new CopiedFiles(files, [.. folders]);
    }

    /// <summary>Returns the table that a file belongs to, or the path if it is not that of a table.</summary>
    public static string NameOf(string path) =>
        path.Split('/') is [var schema, var table] && table.EndsWith(".ibd", StringComparison.Ordinal)
            ? $"{Decode(schema)}.{Decode(table[..^4])}"
            : path;

    /// <summary>Reads the first bytes of a file, for <see cref="PageCheck.Begin"/>.</summary>
    public static byte[] HeadOf(string file)
    {
        var head = new byte[64];
        using var handle = File.OpenHandle(file);
        return head[..RandomAccess.Read(handle, head, 0)];
    }

    /// <summary>Whether a file belongs to one server and not to the data, or is created again at each start.</summary>
    private static bool IsPerServer(string path) =>
        path is "auto.cnf" or "mysqld-auto.cnf" or "ibtmp1" or "ib_buffer_pool"
        || path.EndsWith(".pem", StringComparison.Ordinal)
        || path.EndsWith(".dblwr", StringComparison.Ordinal)
        || path.StartsWith("#innodb_temp/", StringComparison.Ordinal)
        || path.StartsWith("#clone/", StringComparison.Ordinal)
        || Logs().IsMatch(path);

    [GeneratedRegex(@"\A(relay|binlog)\.([0-9]+|index)\z")]
    private static partial Regex Logs();

    private static string Decode(string name) => Encoded().Replace(name, match =>
    {
        var digits = match.Groups[1].ValueSpan;
        var code = int.Parse(digits, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        return ((char)code).ToString();
    });

    /// <summary>Matches how MySQL encodes a character that it does not use in file names.</summary>
    [GeneratedRegex("@([0-9a-f]{4})")]
    private static partial Regex Encoded();
}
