namespace MySqlHa.Backups;

internal static class Batches
{
    /// <summary>The length of the SQL in one request.</summary>
    public const int Length = 1 << 18;

    /// <summary>Groups pieces of SQL for requests. A long piece is alone.</summary>
    public static IEnumerable<List<T>> Of<T>(
        IEnumerable<T> all, Func<T, int> lengthOf, int maxCount)
    {
        var batch = new List<T>();
        var length = 0;
        foreach (var one in all)
        {
            if (batch.Count == maxCount || (batch.Count > 0 && length + lengthOf(one) > Length))
            {
                yield return batch;
                batch = [];
                length = 0;
            }

            batch.Add(one);
            length += lengthOf(one);
        }

        if (batch.Count > 0)
        {
            yield return batch;
        }
    }
}
