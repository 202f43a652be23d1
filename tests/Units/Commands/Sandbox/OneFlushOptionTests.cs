using MySqlHa.Configuration;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.Cli;
using Xunit;

namespace MySqlHa.Tests.Units.Sandbox;

[Collection(CommandLineRun.Collection)]
public sealed class OneFlushOptionTests
{
    [Fact]
    public void The_option_is_remembered_and_leaves_no_key_when_it_is_off()
    {
        using var sandbox = new TemporarySandbox("127.0.51.31");
        var file = sandbox.Place.Nodes[1].ConfigFile;

        Assert.False(AfterUp(null));
        Assert.True(AfterUp(true));
        Assert.True(AfterUp(null));
        Assert.False(AfterUp(false));
        Assert.False(AfterUp(null));
        Assert.DoesNotContain("one-flush", File.ReadAllText(file), StringComparison.Ordinal);

        bool AfterUp(bool? oneFlush)
        {
            var place = sandbox.Reopened();
            using var census = new SandboxCensus();
            var options = new UpOptions(null, null, "/bin/true") { OneFlush = oneFlush };
            place.Prepare(new SandboxUp(place, census, TextWriter.Null).Wanted(options));
            return AgentOptionsFile.Load(file, new Dictionary<string, IReadOnlyList<string>>()).OneFlush;
        }
    }

    [Fact]
    public void Each_flag_is_accepted_but_not_both()
    {
        Assert.Empty(CommandLineRun.Root.Parse("sandbox up --one-flush").Errors);
        Assert.Empty(CommandLineRun.Root.Parse("sandbox up --no-one-flush").Errors);
        var error = Assert.Single(CommandLineRun.Root.Parse("sandbox up --one-flush --no-one-flush").Errors);
        Assert.Equal("--one-flush and --no-one-flush: pass only one of them", error.Message);
    }
}
