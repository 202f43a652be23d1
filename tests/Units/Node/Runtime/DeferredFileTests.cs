using System.Collections.Concurrent;
using MySqlHa.Model;
using MySqlHa.Runtime;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Runtime;

public sealed class DeferredFileTests
{
    [Fact]
    public void Nothing_waits_for_a_busy_disk_and_the_newest_value_is_written_last()
    {
        using var diskIsFree = new ManualResetEventSlim();
        var written = new ConcurrentQueue<int>();
        using (var file = new DeferredFile<int>("test", value =>
        {
            diskIsFree.Wait();
            written.Enqueue(value);
        }))
        {
            Enumerable.Range(1, 100).ToList().ForEach(file.WriteLater);
            Assert.Empty(written);
            diskIsFree.Set();
        }

        Assert.InRange(written.Count, 1, 2);
        Assert.Equal(100, written.Last());
    }

    [Fact]
    public async Task A_failed_write_is_thrown_by_a_later_call()
    {
        using var file = new DeferredFile<int>("test", _ => throw new IOException("read-only"));
        bool Throws() => Record.Exception(() => file.WriteLater(1)) is IOException;
        await Eventually.HoldsAsync("the failure is thrown", () => Task.FromResult(Throws()));
    }

    [Fact]
    public void A_shortened_lease_is_in_its_file_at_once_and_stays_there()
    {
        using var home = new TemporaryDirectory();
        using var lease = new LeaseFile(home.File("lease"));
        using var reader = new LeaseFile(home.File("lease"));
        using var announced = new AnnouncedFile(home.File("announced"));
        using (var notes = new RestartNotes(lease, announced))
        {
            for (var now = 1000; now < 1200; now++)
            {
                notes.KeepLease(new Instant(now + 100), new Instant(now));
                notes.KeepLease(new Instant(now + 10), new Instant(now));
                Assert.Equal(new Instant(now + 10), reader.Read(Instant.Never));
            }

            notes.KeepLease(new Instant(5000), new Instant(1200));
        }

        Assert.Equal(new Instant(5000), reader.Read(Instant.Never));
    }
}
