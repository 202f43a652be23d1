using System.Reflection;
using Xunit;
using Xunit.v3;

namespace MySqlHa.Tests.Fixtures.ClusterHarness;

/// <summary>Records a failed test, so that the next test of the collection gets a new cluster.</summary>
[AttributeUsage(AttributeTargets.Class)]
public sealed class RecordsFailuresAttribute : BeforeAfterTestAttribute
{
    private static bool _failed;

    /// <summary>Whether a test has failed since the last call.</summary>
    public static bool TakeFailure() => Interlocked.Exchange(ref _failed, false);

    public override void After(MethodInfo methodUnderTest, IXunitTest test) =>
        _failed |= TestContext.Current.TestState?.Result == TestResult.Failed;
}
