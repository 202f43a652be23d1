using System.Collections.Immutable;

namespace Pulumi.Utilities;

/// <summary>Low-level access to outputs, mostly for tests.</summary>
public static class OutputUtilities
{
    public static Output<T> CreateUnknown<T>(T value) => new(Task.FromResult(OutputData.Plain(null) with { Known = false }));

    public static async Task<bool> GetIsKnownAsync<T>(Output<T> output) => (await ((IOutput)output).Data.ConfigureAwait(false)).Known;

    /// <summary>The resources that the output depends on.</summary>
    public static async Task<ImmutableHashSet<Resource>> GetDependenciesAsync<T>(Output<T> output) =>
        (await ((IOutput)output).Data.ConfigureAwait(false)).Resources;

    /// <summary>Returns default if the value is unknown.</summary>
    public static async Task<T> GetValueAsync<T>(Output<T> output) =>
        (T)((await ((IOutput)output).Data.ConfigureAwait(false)).Value ?? default(T)!)!;
}
