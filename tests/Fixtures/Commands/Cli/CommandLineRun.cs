using System.CommandLine;
using MySqlHa.Cli;
using MySqlHa.Configuration;
using MySqlHa.Tests.Fixtures.Api;
using Xunit;

namespace MySqlHa.Tests.Fixtures.Cli;

/// <summary>
/// One run of the program, with its output. Commands share option objects, so the tests in this collection run sequentially.
/// </summary>
internal sealed record CommandLineRun(int Code, string Output, string Error, AgentOptions? Started)
{
    public const string Collection = "command line";

    // Built once: a shared option keeps a list of every command it was added to, and each run scans that list.
    public static readonly RootCommand Root = BuildRoot();

    private static AgentOptions? _started;

    private static RootCommand BuildRoot()
    {
        Confirmation.TerminalInput = () => null; // never prompt, even if the tests run in a terminal
        return MysqlhaCommand.Build((options, _) =>
        {
            _started = options;
            return Task.FromResult(17);
        }, (_, _) => 18);
    }

    /// <summary>Runs a command against the given API, with the admin token.</summary>
    public static Task<CommandLineRun> AgainstAsync(RunningApi api, params string[] args) =>
        OfAsync([.. args, "--address", api.Address.Authority, "--token-file", RunningApi.TokenFile]);

    public static async Task<CommandLineRun> OfAsync(params string[] args)
    {
        _started = null;
        var (output, error) = (new StringWriter(), new StringWriter());
        var code = await MysqlhaCommand.RunAsync(Root, args, output, error);
        return new CommandLineRun(code, output.ToString(), error.ToString(), _started);
    }

    public void Expect(int code) => Assert.True(code == Code, $"exit code {Code} instead of {code}\n{Output}\n{Error}");
}
