using System.Net;
using Microsoft.Extensions.Time.Testing;
using MySqlHa.Tests.Fixtures.Transport;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Units.Transport;

public sealed class RejectionLogTests
{
    private static readonly IPAddress Remote = IPAddress.Parse("127.0.31.50");

    private readonly RecordedLog _log = new();
    private readonly RingCounters _counters = new();
    private readonly FakeTimeProvider _clock = new();
    private readonly RejectionLog _rejections;

    public RejectionLogTests() => _rejections = new RejectionLog(_counters, _log, _clock);

    [Fact]
    public void One_address_and_reason_is_logged_once_in_ten_minutes_and_counted_each_time()
    {
        for (var minute = 0; minute < 10; minute++)
        {
            _rejections.Refuse(RingRefusal.NotTls, Remote, "garbage");
            _clock.Advance(TimeSpan.FromSeconds(59));
        }

        Assert.Equal(1, _log.Refusals);
        Assert.Equal(10, _counters.Refused(RingRefusal.NotTls));
        _rejections.Refuse(RingRefusal.PlainHttp, Remote, "http");
        Assert.Equal(2, _log.Refusals);
        _clock.Advance(TimeSpan.FromSeconds(10));
        _rejections.Refuse(RingRefusal.NotTls, Remote, "garbage");
        Assert.Equal(3, _log.Refusals);
    }

    [Fact]
    public void A_flood_of_forged_addresses_fills_neither_the_log_nor_the_memory()
    {
        Flood(10_000);
        Assert.Equal(RejectionLog.MaxPairs, _log.Refusals);
        Assert.Single(_log.Lines, l => l.Id == 2011);
        Assert.Equal(10_000, _counters.DatagramsRefused);

        _clock.Advance(TimeSpan.FromMinutes(11));
        Flood(10_000);
        Assert.Equal(2 * RejectionLog.MaxPairs, _log.Refusals);
        Assert.Equal(2, _log.Lines.Count(l => l.Id == 2011));
    }

    private void Flood(int count)
    {
        for (var i = 0; i < count; i++)
        {
            _rejections.Refuse(RingRefusal.DatagramGarbage, new IPAddress(0x0A000000 + i), "garbage");
        }
    }
}
