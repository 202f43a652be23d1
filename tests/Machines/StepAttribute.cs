using System.Collections.Concurrent;
using System.Reflection;
using Xunit;
using Xunit.v3;

namespace MySqlHa.Tests.Machines;

/// <summary>The position of a test in its class' story. The steps after a failed one are skipped.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class StepAttribute(int number) : BeforeAfterTestAttribute
{
    private static readonly ConcurrentDictionary<Type, string> Failed = new();

    public int Number { get; } = number;

    public override void Before(MethodInfo methodUnderTest, IXunitTest test) =>
        Assert.SkipWhen(Failed.TryGetValue(methodUnderTest.DeclaringType!, out var step), $"the earlier step {step} failed");

    public override void After(MethodInfo methodUnderTest, IXunitTest test)
    {
        if (TestContext.Current.TestState?.Result == TestResult.Failed)
        {
            Failed[methodUnderTest.DeclaringType!] = methodUnderTest.Name;
        }
    }
}
