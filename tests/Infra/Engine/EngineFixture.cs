using MySqlHa.Machines.Engine;
using Pulumi;
using Xunit;
using Local = Pulumi.Command.Local;

namespace MySqlHa.Tests.Infra.Engine;

/// <summary>A folder with a state file and a trace file, to which each command of a test program appends a line.</summary>
public sealed class EngineFixture : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mha-engine-");

    public string StatePath => Path.Combine(_folder.FullName, "state.json");

    /// <summary>The output of the last run.</summary>
    public string Log { get; private set; } = "";

    private string TracePath => Path.Combine(_folder.FullName, "diary");

    /// <summary>Returns the lines written since the last call.</summary>
    public IReadOnlyList<string> TakeTrace()
    {
        if (!File.Exists(TracePath))
        {
            return [];
        }

        var lines = File.ReadAllLines(TracePath);
        File.Delete(TracePath);
        return lines;
    }

    /// <summary>A shell command that appends a line to the trace.</summary>
    public string Write(string line) => $"echo '{line}' >>'{TracePath}'";

    /// <summary>A shell command that sets a signal for another command to wait for.</summary>
    public string Signal(string word) => $"touch '{Path.Combine(_folder.FullName, word)}'";

    /// <summary>A shell command that waits up to 30 s for another command's signal.</summary>
    public string WaitFor(string word) =>
        $"for i in $(seq 600); do [ ! -e '{Path.Combine(_folder.FullName, word)}' ] || break; sleep 0.05; done";

    /// <summary>A command resource that traces its creation, update and deletion.</summary>
    public Local.Command Traced(string name, string trigger = "", CustomResourceOptions? options = null, string? create = null) => new(
        name,
        new Local.CommandArgs
        {
            Create = create ?? Write($"+{name}{trigger}"),
            Delete = Write($"-{name}{trigger}"),
            Update = Write($"~{name}{trigger}"),
            Triggers = new object[] { trigger },
        },
        options);

    internal async Task<bool> UpAsync(Action<ProgramStack> program, bool preview = false, bool refresh = true)
    {
        var output = new StringWriter();
        try
        {
            return await Run(options => new ProgramStack(options, program), output)
                .UpAsync(new Dictionary<string, string>(), preview, refresh, default);
        }
        finally
        {
            Log = output.ToString();
        }
    }

    internal async Task<bool> DestroyAsync()
    {
        var output = new StringWriter();
        try
        {
            return await Run(_ => throw new InvalidOperationException("a destroy runs no program"), output).DestroyAsync(default);
        }
        finally
        {
            Log = output.ToString();
        }
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private StackRun Run(Func<StackOptions, Stack> program, StringWriter output) =>
        new(program, new StateFile(StatePath), Providers.Commands, output);
}
