using MySqlHa.Machines.Engine;
using MySqlHa.Tests.Unit.Infra;
using Pulumi;
using Xunit;
using Local = Pulumi.Command.Local;

namespace MySqlHa.Tests.Unit.Engine;

/// <summary>The state after a failure, a replacement or a killed run, and how the next run handles it.</summary>
[Collection(PulumiCollection.Name)]
public sealed class ReplacementTests : IDisposable
{
    private readonly EngineRoom _room = new();

    public void Dispose() => _room.Dispose();

    [Fact]
    public async Task A_change_that_fails_keeps_the_old_inputs_so_that_going_back_runs_nothing()
    {
        void Program(string update, string create) => _ = new Local.Command(
            "a", new Local.CommandArgs { Create = create, Update = update });
        Assert.True(await _room.UpAsync(_ => Program("true", _room.Write("first"))));
        Assert.False(await _room.UpAsync(_ => Program(_room.Write("half done") + "; exit 1", "true")));
        Assert.Equal(["first", "half done"], _room.Diary());
        Assert.True(await _room.UpAsync(_ => Program("true", _room.Write("first"))));
        Assert.Empty(_room.Diary());
    }

    [Fact]
    public async Task What_was_replaced_waits_for_its_deletion_until_a_run_succeeds()
    {
        void Program(string trigger, string last)
        {
            var a = _room.Noted("a", trigger);
            _ = new Local.Command("z", new Local.CommandArgs { Create = last }, new CustomResourceOptions { DependsOn = { a } });
        }

        Assert.True(await _room.UpAsync(_ => Program("1", "true")));
        Assert.False(await _room.UpAsync(_ => Program("2", "exit 1")));
        Assert.False(await _room.UpAsync(_ => Program("1", "exit 1")));
        Assert.Equal(["+a1", "+a2", "+a1"], _room.Diary());
        Assert.Equal(2, new StateFile(_room.StatePath).Resources.Count(r => r is { Name: "a", Replaced: true }));

        Assert.True(await _room.UpAsync(_ => Program("1", "true")));
        Assert.Equal(["-a2", "-a1"], _room.Diary());
    }

    [Fact]
    public async Task What_goes_first_takes_along_what_could_not_keep_its_inputs()
    {
        // The trigger of b and the command text of c depend on a's output; d only depends on it for ordering.
        void Program(string trigger)
        {
            var first = new CustomResourceOptions { DeleteBeforeReplace = true };
            var a = _room.Noted("a", trigger, first, $"echo {trigger}; " + _room.Write("+a" + trigger));
            var b = new Local.Command("b", new Local.CommandArgs
            {
                Create = _room.Write("+b"), Delete = _room.Write("-b"), Triggers = new object[] { a.Stdout },
            });
            var text = a.Stdout.Apply(said => _room.Write($"+c{said}"));
            _ = new Local.Command("c", new Local.CommandArgs { Create = text, Delete = _room.Write("-c") });
            _ = _room.Noted("d", options: new CustomResourceOptions { DependsOn = { b } });
        }

        Assert.True(await _room.UpAsync(_ => Program("1")));
        _ = _room.Diary();
        Assert.True(await _room.UpAsync(_ => Program("2")));
        var diary = _room.Diary();
        Assert.Equal(["-b", "-a1", "+a2"], diary.Take(3));
        Assert.Equal(["+b", "+c2"], diary.Skip(3).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task What_went_first_and_has_no_successor_yet_gets_one_in_the_next_run()
    {
        var options = new CustomResourceOptions { DeleteBeforeReplace = true };
        Assert.True(await _room.UpAsync(_ => _room.Noted("a", "1", options)));
        Assert.False(await _room.UpAsync(_ => _room.Noted("a", "2", options, "exit 1")));
        Assert.Equal(["+a1", "-a1"], _room.Diary());
        Assert.True(Assert.Single(new StateFile(_room.StatePath).Resources).PendingReplacement);

        // The inputs are unchanged, but the resource was deleted.
        Assert.True(await _room.UpAsync(_ => _room.Noted("a", "1", options)));
        Assert.Equal(["+a1"], _room.Diary());
        Assert.False(Assert.Single(new StateFile(_room.StatePath).Resources).PendingReplacement);
    }

    [Fact]
    public async Task A_killed_run_leaves_what_it_was_at_and_only_a_run_without_refresh_speaks_of_it()
    {
        var killed = new StateFile(_room.StatePath);
        var under = killed.Begin("urn:pulumi:machines::mysql-ha-stack::command:local:Command::a", "creating");
        killed.Cut();
        under.Dispose();
        Assert.Equal("creating", Assert.Single(new StateFile(_room.StatePath).Pending).Verb);

        Assert.True(await _room.UpAsync(_ => _room.Noted("a")));
        Assert.DoesNotContain("interrupted", _room.Told, StringComparison.Ordinal);
        Assert.True(await _room.UpAsync(_ => _room.Noted("a"), refresh: false));
        Assert.Contains("::a: the last run was interrupted while creating it", _room.Told, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Something_protected_that_the_program_has_no_longer_stays_and_all_else_goes()
    {
        Assert.True(await _room.UpAsync(stack =>
        {
            var below = _room.Noted("below");
            _ = _room.Noted("kept", options: new CustomResourceOptions { Protect = true, DependsOn = { below } });
            _ = _room.Noted("other");
        }));
        _ = _room.Diary();
        Assert.False(await _room.UpAsync(_ => { }));
        Assert.Equal(["-other"], _room.Diary());
        Assert.Contains("command:local:Command kept: protected", _room.Told, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Parts_of_an_input_can_be_ignored_or_ask_for_another_resource()
    {
        void Program(string quiet, string loud) => _ = new Local.Command(
            "a",
            new Local.CommandArgs
            {
                Create = _room.Write("+"), Update = _room.Write("~"), Delete = _room.Write("-"),
                Environment = new Dictionary<string, string> { ["QUIET"] = quiet, ["LOUD"] = loud },
            },
            new CustomResourceOptions { IgnoreChanges = { "environment.QUIET" }, ReplaceOnChanges = { "environment.LOUD" } });
        Assert.True(await _room.UpAsync(_ => Program("1", "1")));
        Assert.True(await _room.UpAsync(_ => Program("2", "1")));
        Assert.Equal(["+"], _room.Diary());
        Assert.True(await _room.UpAsync(_ => Program("2", "2")));
        Assert.Equal(["+", "-"], _room.Diary());
    }
}
