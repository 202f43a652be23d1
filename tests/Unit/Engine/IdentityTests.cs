using MySqlHa.Machines.Engine;
using MySqlHa.Tests.Unit.Infra;
using Pulumi;
using Xunit;
using Local = Pulumi.Command.Local;

namespace MySqlHa.Tests.Unit.Engine;

/// <summary>Like Pulumi, the engine identifies a resource by its parents' types, its own type and name, and its aliases.</summary>
[Collection(PulumiCollection.Name)]
public sealed class IdentityTests : IDisposable
{
    private readonly EngineRoom _room = new();

    public void Dispose() => _room.Dispose();

    [Fact]
    public async Task Under_a_parent_of_another_type_it_is_another_resource()
    {
        Assert.True(await _room.UpAsync(_ => In(new Group("t:a:One", "g"), "x")));
        Assert.True(await _room.UpAsync(_ => In(new Group("t:a:Two", "g"), "x")));
        Assert.Equal(["+x", "+x", "-x"], _room.Diary());

        // The parent's name is not part of the identity.
        Assert.True(await _room.UpAsync(_ => In(new Group("t:a:Two", "h"), "x")));
        Assert.Empty(_room.Diary());
    }

    [Fact]
    public async Task An_alias_says_what_it_was_called_before()
    {
        Assert.True(await _room.UpAsync(_ => _room.Noted("old")));
        var options = new CustomResourceOptions { Aliases = { new Alias { Name = "old" } } };
        Assert.True(await _room.UpAsync(_ => _room.Noted("new", options: options, create: _room.Write("+old"))));
        Assert.DoesNotContain("-old", _room.Diary());
        Assert.Equal("new", Assert.Single(new StateFile(_room.StatePath).Resources).Name);

        // Once the state has the new name, the alias can be removed. Without an alias, a new name is a new resource.
        Assert.True(await _room.UpAsync(_ => _room.Noted("new")));
        Assert.DoesNotContain("-new", _room.Diary());
        Assert.True(await _room.UpAsync(_ => _room.Noted("last")));
        Assert.Equal(["+last", "-new"], _room.Diary());
    }

    [Fact]
    public async Task An_alias_of_a_parent_holds_for_what_is_below_it()
    {
        Assert.True(await _room.UpAsync(_ => In(new Group("t:a:Outer", "o"), "x", new Group("t:a:Old", "g"))));
        _ = _room.Diary();
        var options = new ComponentResourceOptions { Aliases = { new Alias { Type = "t:a:Old" } } };
        Assert.True(await _room.UpAsync(_ => In(new Group("t:a:Outer", "o"), "x", new Group("t:a:New", "g", options))));
        Assert.Empty(_room.Diary());
        var kept = Assert.Single(new StateFile(_room.StatePath).Resources);
        Assert.Contains("t:a:New$command:local:Command::x", kept.Urn, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_state_from_before_urns_were_kept_still_opens_and_is_completed()
    {
        await File.WriteAllTextAsync(_room.StatePath, $$"""
            {
              "Resources": [
                {
                  "Type": "command:local:Command", "Name": "x", "Id": "x1",
                  "Inputs": { "create": "{{_room.Write("+x").Replace("\"", "\\\"", StringComparison.Ordinal)}}", "triggers": [ "" ] },
                  "Outputs": { "stdout": "", "stderr": "" },
                  "Treatment": {
                    "IsComponent": false, "Protect": false, "RetainOnDelete": false, "DeleteBeforeReplace": false,
                    "ReplaceOnChanges": [ "triggers" ], "IgnoreChanges": [], "DeletedWith": null
                  },
                  "Order": 1, "Replaced": false, "Key": "command:local:Command::x", "Title": "command:local:Command x"
                },
                {
                  "Type": "command:local:Command", "Name": "gone", "Id": "gone1",
                  "Inputs": { "create": "true", "delete": "{{_room.Write("-gone")}}" }, "Outputs": {},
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
            "x", new Local.CommandArgs { Create = _room.Write("+x"), Triggers = new object[] { "" } },
            new CustomResourceOptions { Parent = new Group("t:a:One", "g") });
        Assert.True(await _room.UpAsync(Program), _room.Told);
        Assert.Equal(["-gone"], _room.Diary());
        var kept = Assert.Single(new StateFile(_room.StatePath).Resources);
        Assert.Equal(("x1", "urn:pulumi:machines::mysql-ha-stack::t:a:One$command:local:Command::x"), (kept.Id, kept.Urn));
    }

    private void In(Resource parent, string name, Group? inner = null) =>
        _room.Noted(name, options: new CustomResourceOptions { Parent = inner ?? parent });

    private sealed class Group(string type, string name, ComponentResourceOptions? options = null) : ComponentResource(type, name, options);
}
