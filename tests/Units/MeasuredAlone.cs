using Xunit;

namespace MySqlHa.Tests.Units;

/// <summary>
/// For tests that measure this process's memory. Concurrent tests would distort the result, so these run sequentially after all others.
/// </summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class MeasuredAlone
{
    public const string Name = "measured alone";
}
