using MySqlHa.Machines.Engine;
using MySqlHa.Tests.Infra.Stacks;
using Pulumi;
using Xunit;
using Local = Pulumi.Command.Local;

namespace MySqlHa.Tests.Infra.Engine;

/// <summary>The engine that runs the stack on machines behaves like Pulumi's. Tested with local commands.</summary>
[Collection(PulumiCollection.Name)]
public sealed class StackEngineTests : IDisposable
{
    private readonly EngineFixture _env = new();

    public void Dispose() => _env.Dispose();

    [Fact]
    public async Task An_unchanged_resource_is_left_alone()
    {
        void Program(ProgramStack stack) => _env.Traced("a");
        Assert.True(await _env.UpAsync(Program));
        Assert.Equal(["+a"], _env.TakeTrace());
        Assert.Contains("1 created", _env.Log, StringComparison.Ordinal);

        Assert.True(await _env.UpAsync(Program));
        Assert.Empty(_env.TakeTrace());
        Assert.Contains("Resources: 1 unchanged", _env.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_changed_trigger_creates_the_replacement_before_deleting_the_old_resource()
    {
        Assert.True(await _env.UpAsync(_ => _env.Traced("a", "1")));
        Assert.True(await _env.UpAsync(_ => _env.Traced("a", "2")));
        Assert.Equal(["+a1", "+a2", "-a1"], _env.TakeTrace());
        Assert.Contains("1 replaced, 1 deleted", _env.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Delete_before_replace_deletes_the_old_resource_first()
    {
        var options = new CustomResourceOptions { DeleteBeforeReplace = true };
        Assert.True(await _env.UpAsync(_ => _env.Traced("a", "1", options)));
        Assert.True(await _env.UpAsync(_ => _env.Traced("a", "2", options)));
        Assert.Equal(["+a1", "-a1", "+a2"], _env.TakeTrace());
    }

    [Fact]
    public async Task A_changed_command_text_is_an_update()
    {
        Assert.True(await _env.UpAsync(_ => _env.Traced("a", create: _env.Write("first"))));
        Assert.True(await _env.UpAsync(_ => _env.Traced("a", create: _env.Write("second"))));
        Assert.Equal(["first", "~a"], _env.TakeTrace());

        void Plain(string text) => _ = new Local.Command("b", new Local.CommandArgs { Create = _env.Write(text) });
        Assert.True(await _env.UpAsync(_ => Plain("third")));
        Assert.True(await _env.UpAsync(_ => Plain("fourth")));
        Assert.Equal(["third", "-a", "fourth"], _env.TakeTrace()); // without an update command, create runs again
    }

    [Fact]
    public async Task Removed_resources_are_deleted_last_in_reverse_order_of_creation()
    {
        Assert.True(await _env.UpAsync(stack =>
        {
            var a = _env.Traced("a");
            var b = _env.Traced("b", options: new CustomResourceOptions { DependsOn = { a } });
            _ = _env.Traced("c", options: new CustomResourceOptions { DependsOn = { b } });
        }));
        Assert.Equal(["+a", "+b", "+c"], _env.TakeTrace());

        Assert.True(await _env.UpAsync(_ => _env.Traced("d")));
        Assert.Equal(["+d", "-c", "-b", "-a"], _env.TakeTrace());

        Assert.True(await _env.DestroyAsync());
        Assert.Equal(["-d"], _env.TakeTrace());
        Assert.Empty(new StateFile(_env.StatePath).Resources);
    }

    [Fact]
    public async Task After_a_failure_nothing_new_starts_and_the_next_run_resumes()
    {
        void Program(string b)
        {
            var a = _env.Traced("a");
            var failing = _env.Traced("b", options: new CustomResourceOptions { DependsOn = { a } }, create: b);
            _ = _env.Traced("c", options: new CustomResourceOptions { DependsOn = { failing } });
        }

        Assert.False(await _env.UpAsync(_ => Program("echo no such luck >&2; exit 3")));
        Assert.Equal(["+a"], _env.TakeTrace());
        Assert.Contains("error: command:local:Command b: Process exited with status 3", _env.Log, StringComparison.Ordinal);
        Assert.Contains("no such luck", _env.Log, StringComparison.Ordinal);

        Assert.True(await _env.UpAsync(_ => Program(_env.Write("+b"))));
        Assert.Equal(["+b", "+c"], _env.TakeTrace());
        Assert.Contains("2 created, 1 unchanged", _env.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Operations_in_progress_at_a_failure_finish_and_are_recorded()
    {
        var slow = _env.WaitFor("failing") + "; sleep 0.5; " + _env.Write("+slow");
        Assert.False(await _env.UpAsync(stack =>
        {
            _ = _env.Traced("slow", create: _env.Signal("slow") + "; " + slow);
            _ = _env.Traced("failing", create: _env.WaitFor("slow") + "; " + _env.Signal("failing") + "; exit 3");
        }));
        Assert.Equal(["+slow"], _env.TakeTrace());
        Assert.Equal("slow", Assert.Single(new StateFile(_env.StatePath).Resources).Name);
        Assert.Single(_env.Log.Split('\n'), line => line.StartsWith("error: ", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_protected_resource_is_not_deleted_replaced_or_destroyed()
    {
        var options = new CustomResourceOptions { Protect = true };
        Assert.True(await _env.UpAsync(_ => _env.Traced("a", "1", options)));
        Assert.False(await _env.UpAsync(_ => _env.Traced("a", "2", options)));
        Assert.Contains("protected", _env.Log, StringComparison.Ordinal);
        Assert.False(await _env.UpAsync(_ => { }));
        Assert.Contains("protected", _env.Log, StringComparison.Ordinal);
        Assert.False(await _env.DestroyAsync());
        Assert.Contains("command:local:Command a: protected", _env.Log, StringComparison.Ordinal);
        Assert.Equal(["+a1"], _env.TakeTrace());

        // After an up removes the protection, the resource can be destroyed.
        Assert.True(await _env.UpAsync(_ => _env.Traced("a", "1")));
        Assert.True(await _env.DestroyAsync());
        Assert.Equal(["-a1"], _env.TakeTrace());
    }

    [Fact]
    public async Task An_ignored_change_takes_effect_only_with_a_replacement()
    {
        static CustomResourceOptions Options() => new() { IgnoreChanges = { "create" } };
        Assert.True(await _env.UpAsync(_ => _env.Traced("a", "1", Options(), _env.Write("first"))));
        Assert.True(await _env.UpAsync(_ => _env.Traced("a", "1", Options(), _env.Write("second"))));
        Assert.Equal(["first"], _env.TakeTrace());
        Assert.True(await _env.UpAsync(_ => _env.Traced("a", "2", Options(), _env.Write("third"))));
        Assert.Equal(["third", "-a1"], _env.TakeTrace());
    }

    [Fact]
    public async Task A_retained_resource_is_only_removed_from_the_state()
    {
        Assert.True(await _env.UpAsync(_ => _env.Traced("a", options: new CustomResourceOptions { RetainOnDelete = true })));
        Assert.True(await _env.DestroyAsync());
        Assert.Equal(["+a"], _env.TakeTrace());
        Assert.Contains("1 retained", _env.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_preview_changes_nothing_and_prints_the_planned_operations()
    {
        Assert.True(await _env.UpAsync(_ => _env.Traced("a", "1")));
        Assert.True(await _env.UpAsync(
            stack =>
            {
                _ = _env.Traced("a", "2");
                _ = _env.Traced("b");
            },
            preview: true));
        Assert.Equal(["+a1"], _env.TakeTrace());
        Assert.Contains("command:local:Command a would be replaced", _env.Log, StringComparison.Ordinal);
        Assert.Contains("command:local:Command b would be created", _env.Log, StringComparison.Ordinal);
        Assert.Equal("a", Assert.Single(new StateFile(_env.StatePath).Resources).Name);
    }

    [Fact]
    public async Task Outputs_are_printed_and_stored_but_secrets_are_only_stored()
    {
        void Program(ProgramStack stack, bool secret)
        {
            var args = new Local.CommandArgs { Create = "echo hidden words", Logging = Local.Logging.None };
            var output = new Local.Command("a", args).Stdout;
            stack.Answer = secret ? Output.CreateSecret(output) : output;
        }

        Assert.True(await _env.UpAsync(stack => Program(stack, secret: false)));
        Assert.Contains("answer: \"hidden words\"", _env.Log, StringComparison.Ordinal);
        Assert.True(await _env.UpAsync(stack => Program(stack, secret: true)));
        Assert.Contains("answer: [secret]", _env.Log, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", _env.Log, StringComparison.Ordinal);
        Assert.Equal("hidden words", (string?)new StateFile(_env.StatePath).Outputs["answer"]?["secret"]);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(_env.StatePath));
    }

    [Fact]
    public async Task A_program_that_throws_fails_the_run_with_its_message()
    {
        Assert.False(await _env.UpAsync(_ => throw new InvalidOperationException("zones: three are needed")));
        Assert.Contains("error: zones: three are needed", _env.Log, StringComparison.Ordinal);
        Assert.False(File.Exists(_env.StatePath));
    }
}
