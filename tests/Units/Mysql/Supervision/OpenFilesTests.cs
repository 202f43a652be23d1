using MySqlHa.Supervision;
using Xunit;

namespace MySqlHa.Tests.Units.Supervision;

public sealed class OpenFilesTests
{
    [Theory]
    [InlineData(null, null, 1024, 214, 300)]
    [InlineData("max_connections", "2000", 1024, 214, 2000)]
    [InlineData("max-connections", "2000", 2000, 1190, 2000)]
    [InlineData("max_connections", "9000", 500, 1, 9000)]
    public void A_low_open_file_limit_reduces_the_number_of_clients(string? key, string? value, int files, int clients, int wanted)
    {
        var settings = key is null ? [] : new Dictionary<string, string> { [key] = value! };
        Assert.Equal(new FewFiles(clients, wanted, files, wanted + 810), OpenFiles.TooFewFor(settings, files));
    }

    [Fact]
    public void A_sufficient_limit_is_not_reported() => Assert.Null(OpenFiles.TooFewFor(new Dictionary<string, string>(), 1110));

    [Fact]
    public void The_soft_limit_is_raised_as_far_as_allowed()
    {
        var files = OpenFiles.Raise();
        var words = File.ReadLines("/proc/self/limits").Single(l => l.StartsWith("Max open files", StringComparison.Ordinal))
            .Split(' ', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal($"{files}", words[3]);
        Assert.True(words[4] == words[3] || files >= 1 << 20, string.Join(' ', words));
    }
}
