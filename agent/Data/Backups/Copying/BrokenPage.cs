using MySqlHa.Supervision;

namespace MySqlHa.Backups;

/// <summary>A page of a node's data that does not match its checksum.</summary>
internal static class BrokenPage
{
    private const int ChunkSize = 1 << 20;

    public static CopyException Refusal(string node, string path, long page) => new(
        CopyProblem.BrokenPage,
        $"page {page} of {CopiedFiles.NameOf(path)} ('{path}') on {node} does not match its"
        + " checksum, so no base copy is made of this node;"
        + $" give it new data with 'mysqlha reinit {node}'");

    /// <summary>Returns the first broken page of a data directory whose server has ended or crashed; null: there is none.</summary>
    public static (string Path, long Page)? FindIn(
        string directory, int pageSize, CancellationToken cancellation)
    {
        var pages = new PageCheck(pageSize);
        var buffer = new byte[ChunkSize];
        var files = CopiedFiles.In(directory, pageSize).Files;
        foreach (var file in files.Where(f => PageCheck.HasPages(f.Path)))
        {
            using var handle = File.OpenHandle(Path.Combine(directory, file.Path));
            for (var at = 0L; at < file.Length; at += ChunkSize)
            {
                cancellation.ThrowIfCancellationRequested();
                var read = buffer.AsSpan(0, RandomAccess.Read(handle, buffer, at));
                if (at == 0)
                {
                    pages.Begin(file.Path, read);
                }

                if (pages.FirstBroken(file.Path, at, read) is { } broken)
                {
                    return (file.Path, broken);
                }
            }
        }

        return null;
    }
}
