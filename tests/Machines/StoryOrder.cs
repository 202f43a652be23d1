using System.Reflection;
using Xunit.Sdk;
using Xunit.v3;

namespace MySqlHa.Tests.Machines;

/// <summary>Runs the tests of a class by the numbers of their steps: making three machines takes too long to do it for each.</summary>
public sealed class StoryOrder : ITestMethodOrderer
{
    public IReadOnlyCollection<TTestMethod?> OrderTestMethods<TTestMethod>(IReadOnlyCollection<TTestMethod?> testMethods)
        where TTestMethod : notnull, ITestMethod =>
        [.. testMethods.OrderBy(test => (test as IXunitTestMethod)?.Method.GetCustomAttribute<StepAttribute>()?.Number ?? int.MaxValue)];
}
