using Pulumi;
using Pulumi.Utilities;
using Local = Pulumi.Command.Local;

namespace MySqlHa.Infra.Components;

/// <summary>Stores a value in Pulumi's state, and returns that first value in each later run.</summary>
internal static class FirstValue
{
    public static string Of(string resource, string value, Resource? parent)
    {
        var note = new Local.Command(
            resource, new Local.CommandArgs { Stdin = value }, new CustomResourceOptions { Parent = parent, IgnoreChanges = { "stdin" } });
        return Blocking.Await(() => OutputUtilities.GetValueAsync(note.Stdin)) is { Length: > 0 } first ? first : value;
    }
}
