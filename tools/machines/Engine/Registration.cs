using Pulumi;
using Pulumi.Utilities;

namespace MySqlHa.Machines.Engine;

/// <summary>A resource that the program registered, with its options.</summary>
/// <param name="Parent">Null: the stack.</param>
internal sealed record Registration(
    string Project, string Stack, string Urn, Resource Resource, Registration? Parent, ResourceArgs Args, ResourceOptions Options,
    ResourceTreatment Treatment)
{
    public string Type { get; } = Resource.GetResourceType();

    public string Name { get; } = Resource.GetResourceName();

    /// <summary>The resource's possible former URNs, including those derived from its parents' aliases.</summary>
    /// <param name="isParent">Whether an existing resource has this URN as its parent. If so, that parent's aliases are ignored.</param>
    public async Task<IReadOnlyList<string>> AliasesAsync(Func<string, bool> isParent)
    {
        var own = new List<string>();
        foreach (var given in Options.Aliases)
        {
            var alias = await OutputUtilities.GetValueAsync(given.ToOutput());
            var parent = alias.NoParent ? null
                : alias.Parent is { } resource ? await OutputUtilities.GetValueAsync(resource.Urn)
                : alias.ParentUrn is { } urn ? await OutputUtilities.GetValueAsync(urn.ToOutput())
                : Parent?.Urn;
            own.Add(alias.Urn ?? Engine.Urn.Of(
                await OrAsync(alias.Project, Project), await OrAsync(alias.Stack, Stack), parent, await OrAsync(alias.Type, Type),
                await OrAsync(alias.Name, Name)));
        }

        if (Parent is null || isParent(Parent.Urn))
        {
            return own;
        }

        var former = (await Parent.AliasesAsync(isParent)).FirstOrDefault(isParent);
        return former is null ? own : [.. own, .. own.Prepend(Urn).Select(urn => Under(former, urn))];
    }

    /// <summary>A child whose name begins with its parent's is taken to be named after it.</summary>
    private string Under(string formerParent, string urn)
    {
        var name = Engine.Urn.NameOf(urn);
        if (name.StartsWith(Parent!.Name, StringComparison.Ordinal))
        {
            name = Engine.Urn.NameOf(formerParent) + name[Parent.Name.Length..];
        }

        return Engine.Urn.Of(Project, Stack, formerParent, Engine.Urn.TypeOf(urn), name);
    }

    private static async Task<string> OrAsync(Input<string>? given, string otherwise) =>
        given is null ? otherwise : await OutputUtilities.GetValueAsync(given.ToOutput());
}
