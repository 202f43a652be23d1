using Pulumi;
using Pulumi.Utilities;
using Local = Pulumi.Command.Local;

namespace MySqlHa.Infra.Components;

/// <summary>Stores a value in Pulumi's state, for later runs.</summary>
internal static class RecordedValue
{
    /// <summary>Returns the value of the first run.</summary>
    public static string First(string resource, string value, Resource? parent) => Record(resource, value, parent, keeps: true);

    /// <summary>An update stores and returns the value. A preview returns that of the last update.</summary>
    public static string OfLastUpdate(string resource, string value, Resource? parent) =>
        Record(resource, value, parent, keeps: Deployment.Instance.IsDryRun);

    private static string Record(string resource, string value, Resource? parent, bool keeps)
    {
        var options = new CustomResourceOptions { Parent = parent, IgnoreChanges = keeps ? ["stdin"] : [] };
        var note = new Local.Command(resource, new Local.CommandArgs { Stdin = value }, options);
        return keeps && Blocking.Await(() => OutputUtilities.GetValueAsync(note.Stdin)) is { Length: > 0 } kept ? kept : value;
    }
}
