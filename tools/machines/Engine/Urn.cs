namespace MySqlHa.Machines.Engine;

/// <summary>
/// A resource's identity across runs: its parents' types, its own type and its name. The stack does not count as a parent.
/// </summary>
public static class Urn
{
    private const string StackType = "pulumi:pulumi:Stack";

    /// <param name="parent">The parent's URN, or null.</param>
    public static string Of(string project, string stack, string? parent, string type, string name)
    {
        var above = parent is null || TypesOf(parent) == StackType ? "" : TypesOf(parent) + "$";
        return $"urn:pulumi:{stack}::{project}::{above}{type}::{name}";
    }

    /// <summary>The types of all parents and of the resource, outermost first.</summary>
    public static string TypesOf(string urn) => urn.Split("::", 4)[2];

    public static string TypeOf(string urn) => TypesOf(urn).Split('$')[^1];

    public static string NameOf(string urn) => urn.Split("::", 4)[3];
}
