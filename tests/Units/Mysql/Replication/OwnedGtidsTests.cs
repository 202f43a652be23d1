using MySqlHa.Replication;
using Xunit;

namespace MySqlHa.Tests.Units.Replication;

/// <summary>Parsing @@gtid_owned, in which a UUID follows a thread id without a separator.</summary>
public sealed class OwnedGtidsTests
{
    private const string One = "66941ecb-fdd8-11f1-b040-02fc00000001";
    private const string Other = "f71568fb-fdd7-11f1-9a0a-02fc00000001";

    [Theory]
    [InlineData("", "")]
    [InlineData($"{One}:7#31", $"{One}:7")]
    [InlineData($"{One}:25#3:14#12:15#9", $"{One}:14-15:25")]
    [InlineData($"{Other}:2#31{One}:1#7:3#8", $"{One}:1:3,{Other}:2")]
    [InlineData($"{One}:2#31{Other}:1#7", $"{One}:2,{Other}:1")]
    public void The_value_is_parsed_as_a_GTID_set(string text, string set) => Assert.Equal(set, Probe.Owned(text).ToString());
}
