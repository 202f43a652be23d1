using System.Text.Json.Nodes;

namespace MySqlHa.Tests.Infra.DayTwo.Model;

/// <summary>An AWS resource with its current inputs.</summary>
/// <param name="Type">Pulumi's type token.</param>
/// <param name="Name">The name of the Pulumi resource.</param>
internal sealed record Part(string Id, string Type, string Name, JsonObject Inputs)
{
    public string? Text(string input) => (string?)Inputs[input];

    public double Number(string input) => (double?)Inputs[input] ?? 0;

    public Part With(string input, JsonNode? value)
    {
        var inputs = Inputs.DeepClone().AsObject();
        inputs[input] = value;
        return this with { Inputs = inputs };
    }
}
