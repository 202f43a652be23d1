using MySqlHa.Machines.Engine;
using MySqlHa.Tests.Infra.Engine;
using Pulumi;
using Local = Pulumi.Command.Local;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>The state that the engine of <c>./sandbox up --machines</c> keeps between runs.</summary>
internal static class EngineState
{
    public const string File = "stored/engine-state.json";

    /// <summary>Runs a fixed small program with the given state file, and returns the engine's output.</summary>
    public static async Task<string> UpAsync(string path)
    {
        var output = new StringWriter();
        var run = new StackRun(options => new ProgramStack(options, Program), new StateFile(path), Providers.Commands, output);
        _ = await run.UpAsync(new Dictionary<string, string>(), preview: false, refresh: true, default);
        return output.ToString();
    }

    private static void Program(ProgramStack stack)
    {
        var first = new Local.Command(
            "first", new Local.CommandArgs { Create = "echo one", Delete = "true", Triggers = new object[] { "a" } });
        _ = new Local.Command(
            "second", new Local.CommandArgs { Create = "echo two" }, new CustomResourceOptions { DependsOn = { first }, Protect = true });
        stack.Answer = first.Stdout;
    }
}
