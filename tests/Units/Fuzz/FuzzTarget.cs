using System.Text;

namespace MySqlHa.Tests.Units.Fuzz;

/// <summary>A parser of external input.</summary>
/// <param name="Samples">Valid inputs, from which the mutations are derived.</param>
/// <param name="Read">May throw only exceptions that <paramref name="Refuses"/> accepts as a refusal.</param>
internal sealed record FuzzTarget(string Name, IReadOnlyList<byte[]> Samples, Action<byte[]> Read, Func<Exception, bool> Refuses)
{
    /// <summary>Divides the number of runs, for targets with expensive runs such as syncing a file.</summary>
    public int Slowness { get; init; } = 1;

    /// <summary>Invalid inputs that are also worth mutating.</summary>
    public IReadOnlyList<byte[]> BadSamples { get; init; } = [];

    /// <summary>The allocation limit is a fixed amount plus a multiple of the input size.</summary>
    private const long FreeBytes = 2_000_000;
    private const long BytesPerByte = 2_000;

    /// <summary>What a process allocates once, such as the tables of a regular expression, in whichever test comes first.</summary>
    private const long FirstUseBytes = 8_000_000;

    /// <summary>Describes the first failure and its input, or returns null.</summary>
    public string? FindFailure(int seed, int runs)
    {
        var mutator = new Mutator(seed, [.. Samples, .. BadSamples]);
        for (var run = 0; run < runs / Slowness; run++)
        {
            var bytes = mutator.Next();
            if (Check(bytes) is { } failure)
            {
                return $"{Name}, seed {seed}, run {run}: {failure}\n{Convert.ToHexString(bytes)}\n{Encoding.Latin1.GetString(bytes)}";
            }
        }

        return null;
    }

    private string? Check(byte[] bytes)
    {
        try
        {
            var limit = FreeBytes + (BytesPerByte * bytes.Length);
            var taken = AllocatedBy(bytes);
            var mayBeFirstUse = taken > limit && taken <= limit + FirstUseBytes;
            if (mayBeFirstUse)
            {
                taken = AllocatedBy(bytes);
            }

            return taken > limit ? $"{taken} bytes of memory for {bytes.Length}" : null;
        }
        catch (Exception e)
        {
            return e.ToString();
        }
    }

    private long AllocatedBy(byte[] bytes)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        try
        {
            Read(bytes);
        }
        catch (Exception e) when (Refuses(e))
        {
            // A refusal is a correct result.
        }

        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
