using MySqlHa.Machines.Engine;
using MySqlHa.Tests.Infra.Stacks;
using Pulumi;
using Xunit;
using Local = Pulumi.Command.Local;

namespace MySqlHa.Tests.Infra.Engine;

/// <summary>Like Pulumi, the engine identifies a resource by its parents' types, its own type and name, and its aliases.</summary>
[Collection(PulumiCollection.Name)]
public sealed class IdentityTests : IDisposable
{
    private readonly EngineFixture _env = new();

    public void Dispose() => _env.Dispose();

    [Fact]
    public async Task A_different_parent_type_makes_a_different_resource()
    {
        Assert.True(await _env.UpAsync(_ => In(new Group("t:a:One", "g"), "x")));
        Assert.True(await _env.UpAsync(_ => In(new Group("t:a:Two", "g"), "x")));
        Assert.Equal(["+x", "+x", "-x"], _env.TakeTrace());

        // The parent's name is not part of the identity.
        Assert.True(await _env.UpAsync(_ => In(new Group("t:a:Two", "h"), "x")));
        Assert.Empty(_env.TakeTrace());
    }

    [Fact]
    public async Task An_alias_renames_a_resource_without_replacing_it()
    {
        Assert.True(await _env.UpAsync(_ => _env.Traced("old")));
        var options = new CustomResourceOptions { Aliases = { new Alias { Name = "old" } } };
        Assert.True(await _env.UpAsync(_ => _env.Traced("new", options: options, create: _env.Write("+old"))));
        Assert.DoesNotContain("-old", _env.TakeTrace());
        Assert.Equal("new", Assert.Single(new StateFile(_env.StatePath).Resources).Name);

        // Once the state has the new name, the alias can be removed. Without an alias, a new name is a new resource.
        Assert.True(await _env.UpAsync(_ => _env.Traced("new")));
        Assert.DoesNotContain("-new", _env.TakeTrace());
        Assert.True(await _env.UpAsync(_ => _env.Traced("last")));
        Assert.Equal(["+last", "-new"], _env.TakeTrace());
    }

    [Fact]
    public async Task A_parents_alias_applies_to_its_children()
    {
        Assert.True(await _env.UpAsync(_ => In(new Group("t:a:Outer", "o"), "x", new Group("t:a:Old", "g"))));
        _ = _env.TakeTrace();
        var options = new ComponentResourceOptions { Aliases = { new Alias { Type = "t:a:Old" } } };
        Assert.True(await _env.UpAsync(_ => In(new Group("t:a:Outer", "o"), "x", new Group("t:a:New", "g", options))));
        Assert.Empty(_env.TakeTrace());
        var kept = Assert.Single(new StateFile(_env.StatePath).Resources);
        Assert.Contains("t:a:New$command:local:Command::x", kept.Urn, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_old_state_without_urns_is_loaded_and_completed()
    {
        await File.WriteAllTextAsync(_env.StatePath, $$"""
            {
              "Resources": [
                {
                  "Type": "command:local:Command", "Name": "x", "Id": "x1",
                  "Inputs": { "create": "{{_env.Write("+x").Replace("\"", "\\\"", StringComparison.Ordinal)}}", "triggers": [ "" ] },
                  "Outputs": { "stdout": "", "stderr": "" },
                  "Treatment": {
                    "IsComponent": false, "Protect": false, "RetainOnDelete": false, "DeleteBeforeReplace": false,
                    "ReplaceOnChanges": [ "triggers" ], "IgnoreChanges": [], "DeletedWith": null
                  },
                  "Order": 1, "Replaced": false, "Key": "command:local:Command::x", "Title": "command:local:Command x"
                },
                {
                  "Type": "command:local:Command", "Name": "gone", "Id": "gone1",
                  "Inputs": { "create": "true", "delete": "{{_env.Write("-gone")}}" }, "Outputs": {},
                  "Treatment": {
                    "IsComponent": false, "Protect": false, "RetainOnDelete": false, "DeleteBeforeReplace": false,
                    "ReplaceOnChanges": [], "IgnoreChanges": [], "DeletedWith": null
                  },
                  "Order": 2, "Replaced": false, "Key": "command:local:Command::gone", "Title": "command:local:Command gone"
                }
              ],
              "Outputs": { "answer": "none" }
            }
            """);
        void Program(ProgramStack stack) => _ = new Local.Command(
            "x", new Local.CommandArgs { Create = _env.Write("+x"), Triggers = new object[] { "" } },
            new CustomResourceOptions { Parent = new Group("t:a:One", "g") });
        Assert.True(await _env.UpAsync(Program), _env.Log);
        Assert.Equal(["-gone"], _env.TakeTrace());
        var kept = Assert.Single(new StateFile(_env.StatePath).Resources);
        Assert.Equal(("x1", "urn:pulumi:machines::mysql-ha-stack::t:a:One$command:local:Command::x"), (kept.Id, kept.Urn));
    }

    private void In(Resource parent, string name, Group? inner = null) =>
        _env.Traced(name, options: new CustomResourceOptions { Parent = inner ?? parent });

    private sealed class Group(string type, string name, ComponentResourceOptions? options = null) : ComponentResource(type, name, options);
}
