using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Runner;

/// <summary>tests/frozen in a small repository, with a stand-in for ./test.</summary>
public sealed class FrozenCopyTests : IDisposable
{
    private const string Commit = "git add -A && git -c user.name=test -c user.email=test@example.invalid commit -qm change";

    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact(Skip = "needs git", SkipUnless = nameof(Has.Git), SkipType = typeof(Has))]
    public async Task A_run_sees_the_last_commit_and_a_resumed_one_stays_on_its_own()
    {
        const string Test = """
            #!/bin/sh
            cd "$(dirname "$0")" && cat version | tee -a TestResults/results && [ "$1" != --fail ]
            """;
        await File.WriteAllTextAsync(_folder.File("version"), "first\n");
        await CreateRepositoryAsync(Test);

        var edited = await Shell("echo second >version && tests/frozen --nightly").RunAsync();
        _ = await Shell($"{Commit} && tests/frozen --nightly --resume").RunAsync();
        var (exit, _, _) = await Shell("tests/frozen --fail").TryAsync();

        Assert.Contains("lacks the changes that are not committed", edited, StringComparison.Ordinal);
        Assert.Equal(["first", "first", "second"], await File.ReadAllLinesAsync(_folder.File("TestResults/results")));
        Assert.Equal(1, exit);
    }

    [Theory(Skip = "needs git", SkipUnless = nameof(Has.Git), SkipType = typeof(Has))]
    [InlineData("INT")]
    [InlineData("TERM")]
    public async Task A_signal_stops_the_runner_and_fails_the_run(string signal)
    {
        var test = $"""
            #!/usr/bin/env bash
            cd "$(dirname "$0")" && . '{Repository.Root}/tests/stages'
            PATH=$PWD:$PATH tier=nightly
            lanes Units
            """;
        const string Runner = """
            #!/bin/sh
            trap 'echo the runner stops; exit 1' TERM
            touch TestResults/started
            for _ in $(seq 600); do sleep 0.1; done
            """;
        await File.WriteAllTextAsync(_folder.File("dotnet"), Runner);
        _ = await Shell("chmod +x dotnet").RunAsync();
        await CreateRepositoryAsync(test);

        var (exit, output, _) = await Shell($"""
            env --default-signal=INT tests/frozen --nightly &
            until [ -e TestResults/started ] || ! kill -0 $!; do sleep 0.1; done
            kill -{signal} $! && wait $!
            """).TryAsync();

        Assert.Contains("the runner stops\ntest: interrupted\n", output, StringComparison.Ordinal);
        Assert.EndsWith("0 passed, 1 failed\n", output, StringComparison.Ordinal);
        Assert.NotEqual(0, exit);
    }

    /// <summary>Commits the folder's files, with tests/frozen and this script as ./test.</summary>
    private async Task CreateRepositoryAsync(string test)
    {
        await File.WriteAllTextAsync(_folder.File("test"), test);
        _ = await Shell($"mkdir tests && cp '{Repository.Root}/tests/frozen' tests && cp '{Repository.Root}/.gitignore' .").RunAsync();
        _ = await Shell($"git init -q && chmod +x test && {Commit}").RunAsync();
    }

    private ProgramCall Shell(string script) => new("sh", "-c", script) { Folder = _folder.Path };
}
