using MySqlHa.Machines.Engine;
using MySqlHa.Tests.Infra.Stacks;
using Pulumi;
using Xunit;
using Local = Pulumi.Command.Local;

namespace MySqlHa.Tests.Infra.Engine;

/// <summary>The state after a failure, a replacement or a killed run, and how the next run handles it.</summary>
[Collection(PulumiCollection.Name)]
public sealed class ReplacementTests : IDisposable
{
    private readonly EngineFixture _env = new();

    public void Dispose() => _env.Dispose();

    [Fact]
    public async Task A_failed_update_keeps_the_old_inputs_so_that_reverting_runs_nothing()
    {
        void Program(string update, string create) => _ = new Local.Command(
            "a", new Local.CommandArgs { Create = create, Update = update });
        Assert.True(await _env.UpAsync(_ => Program("true", _env.Write("first"))));
        Assert.False(await _env.UpAsync(_ => Program(_env.Write("half done") + "; exit 1", "true")));
        Assert.Equal(["first", "half done"], _env.TakeTrace());
        Assert.True(await _env.UpAsync(_ => Program("true", _env.Write("first"))));
        Assert.Empty(_env.TakeTrace());
    }

    [Fact]
    public async Task A_replaced_resource_is_not_deleted_until_a_run_succeeds()
    {
        void Program(string trigger, string last)
        {
            var a = _env.Traced("a", trigger);
            _ = new Local.Command("z", new Local.CommandArgs { Create = last }, new CustomResourceOptions { DependsOn = { a } });
        }

        Assert.True(await _env.UpAsync(_ => Program("1", "true")));
        Assert.False(await _env.UpAsync(_ => Program("2", "exit 1")));
        Assert.False(await _env.UpAsync(_ => Program("1", "exit 1")));
        Assert.Equal(["+a1", "+a2", "+a1"], _env.TakeTrace());
        Assert.Equal(2, new StateFile(_env.StatePath).Resources.Count(r => r is { Name: "a", Replaced: true }));

        Assert.True(await _env.UpAsync(_ => Program("1", "true")));
        Assert.Equal(["-a2", "-a1"], _env.TakeTrace());
    }

    [Fact]
    public async Task Delete_before_replace_also_deletes_dependents_that_need_replacement()
    {
        // The trigger of b and the command text of c depend on a's output; d only depends on it for ordering.
        void Program(string trigger)
        {
            var first = new CustomResourceOptions { DeleteBeforeReplace = true };
            var a = _env.Traced("a", trigger, first, $"echo {trigger}; " + _env.Write("+a" + trigger));
            var b = new Local.Command("b", new Local.CommandArgs
            {
                Create = _env.Write("+b"), Delete = _env.Write("-b"), Triggers = new object[] { a.Stdout },
            });
            var text = a.Stdout.Apply(stdout => _env.Write($"+c{stdout}"));
            _ = new Local.Command("c", new Local.CommandArgs { Create = text, Delete = _env.Write("-c") });
            _ = _env.Traced("d", options: new CustomResourceOptions { DependsOn = { b } });
        }

        Assert.True(await _env.UpAsync(_ => Program("1")));
        _ = _env.TakeTrace();
        Assert.True(await _env.UpAsync(_ => Program("2")));
        var trace = _env.TakeTrace();
        Assert.Equal(["-b", "-a1", "+a2"], trace.Take(3));
        Assert.Equal(["+b", "+c2"], trace.Skip(3).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_deleted_resource_whose_replacement_failed_is_created_by_the_next_run()
    {
        var options = new CustomResourceOptions { DeleteBeforeReplace = true };
        Assert.True(await _env.UpAsync(_ => _env.Traced("a", "1", options)));
        Assert.False(await _env.UpAsync(_ => _env.Traced("a", "2", options, "exit 1")));
        Assert.Equal(["+a1", "-a1"], _env.TakeTrace());
        Assert.True(Assert.Single(new StateFile(_env.StatePath).Resources).PendingReplacement);

        // The inputs are unchanged, but the resource was deleted.
        Assert.True(await _env.UpAsync(_ => _env.Traced("a", "1", options)));
        Assert.Equal(["+a1"], _env.TakeTrace());
        Assert.False(Assert.Single(new StateFile(_env.StatePath).Resources).PendingReplacement);
    }

    [Fact]
    public async Task A_killed_run_leaves_a_pending_operation_that_only_a_run_without_refresh_reports()
    {
        var killed = new StateFile(_env.StatePath);
        var pending = killed.Begin("urn:pulumi:machines::mysql-ha-stack::command:local:Command::a", "creating");
        killed.Cut();
        pending.Dispose();
        Assert.Equal("creating", Assert.Single(new StateFile(_env.StatePath).Pending).Verb);

        Assert.True(await _env.UpAsync(_ => _env.Traced("a")));
        Assert.DoesNotContain("interrupted", _env.Log, StringComparison.Ordinal);
        Assert.True(await _env.UpAsync(_ => _env.Traced("a"), refresh: false));
        Assert.Contains("::a: the last run was interrupted while creating it", _env.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_protected_resource_removed_from_the_program_stays_and_unrelated_ones_are_deleted()
    {
        Assert.True(await _env.UpAsync(stack =>
        {
            var below = _env.Traced("below");
            _ = _env.Traced("kept", options: new CustomResourceOptions { Protect = true, DependsOn = { below } });
            _ = _env.Traced("other");
        }));
        _ = _env.TakeTrace();
        Assert.False(await _env.UpAsync(_ => { }));
        Assert.Equal(["-other"], _env.TakeTrace());
        Assert.Contains("command:local:Command kept: protected", _env.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nested_inputs_can_be_ignored_or_force_a_replacement()
    {
        void Program(string quiet, string loud) => _ = new Local.Command(
            "a",
            new Local.CommandArgs
            {
                Create = _env.Write("+"), Update = _env.Write("~"), Delete = _env.Write("-"),
                Environment = new Dictionary<string, string> { ["QUIET"] = quiet, ["LOUD"] = loud },
            },
            new CustomResourceOptions { IgnoreChanges = { "environment.QUIET" }, ReplaceOnChanges = { "environment.LOUD" } });
        Assert.True(await _env.UpAsync(_ => Program("1", "1")));
        Assert.True(await _env.UpAsync(_ => Program("2", "1")));
        Assert.Equal(["+"], _env.TakeTrace());
        Assert.True(await _env.UpAsync(_ => Program("2", "2")));
        Assert.Equal(["+", "-"], _env.TakeTrace());
    }
}
