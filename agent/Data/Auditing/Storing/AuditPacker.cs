using MySqlHa.Backups;

namespace MySqlHa.Auditing;

/// <summary>
/// Joins the small objects of a node's past hours, because a busy node writes one every two seconds: 90 days would be millions of requests
/// for a reader. The joined object is written before its parts are deleted, and a reader takes each batch once.
/// </summary>
internal static class AuditPacker
{
    /// <summary>Compressed. It bounds the memory of this class and of readers.</summary>
    private const long LargestPack = 512 << 10;

    /// <param name="folder">See <see cref="AuditObject.Folder"/>.</param>
    public static async Task PackAsync(BackupVault vault, string folder, CancellationToken cancellation)
    {
        var listed = await vault.ListAsync(folder, "", cancellation).ToListAsync(cancellation);
        var objects =
            from stored in listed
            let name = AuditObject.Parse(stored.Name)
            where name is not null
            orderby name.From, name.Until descending
            select (Name: name, Stored: stored);
        List<(AuditObject Name, StoredObject Stored)> run = [];
        var bytes = 0L;
        foreach (var one in objects)
        {
            // A part that an interrupted packing has left belongs to the run, whose batches have it already.
            var until = run.Count == 0 ? 0 : run.Max(part => part.Name.Until);
            var continues = one.Name.From == until && one.Name.Days == run[0].Name.Days && bytes + one.Stored.Length <= LargestPack;
            if (!continues && one.Name.Until > until)
            {
                await JoinAsync(vault, run, cancellation);
                run.Clear();
                bytes = 0;
            }

            run.Add(one);
            bytes += one.Stored.Length;
        }

        await JoinAsync(vault, run, cancellation);
    }

    private static async Task JoinAsync(
        BackupVault vault, List<(AuditObject Name, StoredObject Stored)> run, CancellationToken cancellation)
    {
        if (run.Count < 2)
        {
            return;
        }

        var pack = run[0].Name with { Until = run.Max(part => part.Name.Until) };
        List<AuditBatch> batches = [];
        foreach (var some in run.Chunk(32))
        {
            foreach (var read in await Task.WhenAll(some.Select(part => AuditSearch.TryReadAsync(vault, part.Name, cancellation))))
            {
                if (read is null)
                {
                    return; // the parts stay, so that a reader sees which one is missing
                }

                batches.AddRange(read.SkipWhile(batch => batches.Count > 0 && batch.Until <= batches[^1].Until).ToList());
            }
        }

        if (pack != run[0].Name)
        {
            await vault.WriteAsync(pack.Name, AuditFormat.Write(batches), cancellation);
        }

        _ = await vault.DeleteAsync(run.Where(part => part.Name != pack).Select(part => part.Stored).ToAsyncEnumerable(), cancellation);
    }
}
