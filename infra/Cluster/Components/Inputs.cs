using Pulumi;

namespace MySqlHa.Infra.Components;

/// <summary>Omits unset arguments, so that a resource keeps its current values.</summary>
internal static class Inputs
{
    public static Input<int>? OrNothing(this int? value) => value is { } given ? given : null;

    public static Input<string>? OrNothing(this string? value) => value is null ? null : (Input<string>)value;
}
