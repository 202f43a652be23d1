namespace MySqlHa.Tests.Machines.OnMachines;

/// <summary>A test's position in its class's sequence.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class StepAttribute(int number) : Attribute
{
    public int Number { get; } = number;
}
