using MySqlHa.Tests.Support;
using MySqlHa.Warming;
using Xunit;

namespace MySqlHa.Tests.Units.Warming;

public sealed class CachePublisherTests
{
    [Fact]
    public async Task A_list_that_InnoDB_has_deleted_is_not_taken_for_the_new_one()
    {
        using var folder = new TemporaryDirectory();
        var file = folder.File("ib_buffer_pool");
        var cancellation = TestContext.Current.CancellationToken;
        await File.WriteAllTextAsync($"{file}.incomplete", "2,4\n2,5\n", cancellation);

        var next = CachePublisher.NextListAsync(file, DateTime.UtcNow.AddMinutes(-1), cancellation);
        File.Move($"{file}.incomplete", file);

        Assert.Equal(["2,4", "2,5"], await next);
    }
}
