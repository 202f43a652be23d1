using System.Text;
using Xunit;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>Tests which message changes the comparison accepts and rejects, one change at a time.</summary>
public sealed class JsonDriftTests
{
    private const string Then = """{"t":"report","lag":3,"tags":{"zone":"a"},"steps":[{"node":"b","end":null}]}""";

    private static readonly HashSet<string> Maps = ["tags"];

    /// <summary>The properties of this kind in all samples. This sample omits <c>priority</c>.</summary>
    private static readonly HashSet<string> Known = ["lag", "tags", "steps", "steps[].node", "steps[].end", "priority"];

    [Theory]
    [InlineData("as it was", Then)]
    [InlineData("a new property", """{"t":"report","lag":3,"tags":{"zone":"a"},"steps":[{"node":"b","end":null,"why":"x"}],"load":[1]}""")]
    [InlineData("another order", """{"t":"report","steps":[{"end":null,"node":"b"}],"tags":{"zone":"a"},"lag":3}""")]
    public void Passes(string what, string now) => Assert.True(Drift(now).Count == 0, $"{what}: {string.Join(", ", Drift(now))}");

    [Theory]
    [InlineData("lag is missing, and was 3", """{"t":"report","delay":3,"tags":{"zone":"a"},"steps":[{"node":"b","end":null}]}""")]
    [InlineData("lag is \"3\" instead of 3", """{"t":"report","lag":"3","tags":{"zone":"a"},"steps":[{"node":"b","end":null}]}""")]
    [InlineData("lag is 3000 instead of 3", """{"t":"report","lag":3000,"tags":{"zone":"a"},"steps":[{"node":"b","end":null}]}""")]
    [InlineData("steps[].end is missing, and was null", """{"t":"report","lag":3,"tags":{"zone":"a"},"steps":[{"node":"b"}]}""")]
    [InlineData("steps is [] instead of", """{"t":"report","lag":3,"tags":{"zone":"a"},"steps":[]}""")]
    [InlineData("priority is 50, and was not there",
        """{"t":"report","priority":50,"lag":3,"tags":{"zone":"a"},"steps":[{"node":"b","end":null}]}""")]
    [InlineData("tags.* is \"b\", and was not there",
        """{"t":"report","lag":3,"tags":{"zone":"a","rack":"b"},"steps":[{"node":"b","end":null}]}""")]
    [InlineData("t is \"reports\" instead of \"report\"",
        """{"t":"reports","lag":3,"tags":{"zone":"a"},"steps":[{"node":"b","end":null}]}""")]
    [InlineData("t is not the first property any more", """{"lag":3,"t":"report","tags":{"zone":"a"},"steps":[{"node":"b","end":null}]}""")]
    public void Fails(string with, string now) => Assert.StartsWith(with, Assert.Single(Drift(now)), StringComparison.Ordinal);

    [Fact]
    public void Another_head_fails() => Assert.Contains(@"it begins with '\x04'", Assert.Single(
        new JsonDrift(Known, Maps).Between([3, .. Encoding.UTF8.GetBytes(Then)], [4, .. Encoding.UTF8.GetBytes(Then)])));

    /// <summary>For example, a command in a log entry.</summary>
    [Fact]
    public void Nested_JSON_is_compared_as_JSON()
    {
        string Entry(string inner) => $$"""{"Data":"{{Convert.ToBase64String(Encoding.UTF8.GetBytes(inner))}}"}""";
        var then = Encoding.UTF8.GetBytes(Entry("""{"t":"close","epoch":7}"""));
        Assert.Empty(Of("""{"t":"close","epoch":7,"by":"x"}"""));
        Assert.StartsWith("epoch is missing", Assert.Single(Of("""{"t":"close","number":7}""")), StringComparison.Ordinal);

        IEnumerable<string> Of(string inner) => new JsonDrift(Known, Maps).Between(then, Encoding.UTF8.GetBytes(Entry(inner)));
    }

    [Fact]
    public void Bytes_survive_a_round_trip_through_text()
    {
        byte[] all = [.. Enumerable.Range(0, 256).Select(b => (byte)b), .. @"\x41\\"u8];
        Assert.Equal(all, ReadableBytes.ToBytes(ReadableBytes.ToText(all)));
        Assert.Equal(@"a\x00\\", ReadableBytes.ToText("a\0\\"u8));
    }

    private static List<string> Drift(string now) =>
        [.. new JsonDrift(Known, Maps).Between(Encoding.UTF8.GetBytes(Then), Encoding.UTF8.GetBytes(now))];
}
