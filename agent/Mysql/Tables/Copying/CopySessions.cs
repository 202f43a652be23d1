using System.Collections.Concurrent;

namespace MySqlHa.Tables;

/// <summary>Copies in several pairs of sessions at a time.</summary>
public static class CopySessions
{
    private const int Pairs = 4;

    /// <param name="work">Gets an item, and sessions of its own on the source and the target.</param>
    public static async Task EachAsync<T>(
        TableReader source,
        TableReader target,
        IAsyncEnumerable<T> items,
        Func<T, TableReader, TableReader, Task> work)
    {
        var idle = new ConcurrentStack<(TableReader From, TableReader To)>();
        try
        {
            var options = new ParallelOptions { MaxDegreeOfParallelism = Pairs };
            await Parallel.ForEachAsync(items, options, (item, _) => new(RunAsync(item)));
        }
        finally
        {
            foreach (var (from, to) in idle)
            {
                await from.DisposeAsync();
                await to.DisposeAsync();
            }
        }

        async Task RunAsync(T item)
        {
            var isOpen = idle.TryPop(out var pair);
            pair = isOpen ? pair : (source.OtherSession(), target.OtherSession());
            try
            {
                if (!isOpen)
                {
                    _ = await pair.To.RunAsync(
                        $"{DefinitionWriter.Session}, transaction_isolation = 'READ-COMMITTED'");
                }

                await work(item, pair.From, pair.To);
            }
            finally
            {
                idle.Push(pair);
            }
        }
    }
}
