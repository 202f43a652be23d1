using System.Text;
using MySqlHa.Consensus;
using MySqlHa.Core;
using Xunit;

namespace MySqlHa.Tests.Decisions.Core;

/// <summary>A downgraded node reports log entries that its version cannot read.</summary>
public sealed class KeptLogTests
{
    [Theory]
    [InlineData("{\"t\":\"pause\",\"paused\":true}", null)]
    [InlineData("{\"t\":\"fly\",\"to\":\"the moon\"}", "entry 1: ")]
    [InlineData("{\"t\":\"pause\",\"paused\":\"a bit\"}", "entry 1: ")]
    [InlineData("null", "entry 1 is empty")]
    public void An_unknown_command_is_reported(string command, string? expected)
    {
        var entry = new LogEntry(1, 1, EntryKind.Command, Encoding.UTF8.GetBytes(command));
        var kept = RaftPersistent.Initial with { Entries = [entry] };
        var found = KeptLog.Unreadable(kept);
        Assert.Equal(expected is null, found is null);
        Assert.StartsWith(expected ?? "", found ?? "", StringComparison.Ordinal);
    }
}
