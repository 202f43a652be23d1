using MySqlHa.Configuration;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Configuration;

public sealed class ClientNamesTests
{
    [Fact]
    public void Names_and_addresses_are_read_one_per_line() => Assert.Equal(
        ["db.example.com", "198.51.100.7", "fd00::1"],
        ClientNames.Parse("# the balancer\ndb.example.com\r\n\n 198.51.100.7 # node1\nfd00::1").AsEnumerable());

    [Theory]
    [InlineData("a\nb c", "line 2: 'b c' is not valid; allowed: a name like db.example.com, or an IP address")]
    [InlineData("db.example.com:6446", "line 1: 'db.example.com:6446' is not valid")]
    [InlineData("*.example.com", "line 1: '*.example.com' is not valid")]
    public void An_invalid_entry_is_refused_with_its_line_number(string text, string why) =>
        Assert.StartsWith(why, Assert.Throws<FormatException>(() => ClientNames.Parse(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void Too_many_names_are_refused() => Assert.Equal(
        "line 101 is one too many; allowed: 100 names",
        Assert.Throws<FormatException>(() => ClientNames.Parse(string.Join('\n', Enumerable.Range(0, 101).Select(i => $"n{i}")))).Message);

    [Fact]
    public void A_file_that_cannot_be_read_is_named()
    {
        using var directory = new TemporaryDirectory();
        var path = directory.File("names");
        string ReadError() => Assert.Throws<FormatException>(() => ClientNames.Read(path)).Message;
        Assert.StartsWith($"client-names: {path}: ", ReadError(), StringComparison.Ordinal);
        File.WriteAllText(path, new string('\n', 70_000));
        Assert.Equal($"client-names: {path}: it is longer than 65536 bytes", ReadError());
    }
}
