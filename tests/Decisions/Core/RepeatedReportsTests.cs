using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Decisions.Core;

public sealed class RepeatedReportsTests
{
    private static readonly MemberReport First = new()
    {
        Node = NodeId.Parse(new string('a', 32)),
        ClusterId = "c",
        Stamp = new ReportStamp(3, 98),
        BootId = "b",
        Mysqld = MysqldState.Running,
        Problems = [new Reason("code", "a text with \"stamp\":{\"life\":3,\"sequence\":98}")],
    };

    [Fact]
    public void A_report_that_differs_only_in_its_number_is_not_parsed_again()
    {
        var reports = new RepeatedReports();
        MemberReport Decode(MemberReport sent) => ((ReportFrame)reports.Decode(default, FrameOf(sent))).Report;

        var first = Decode(First);
        var next = Decode(First with { Stamp = new ReportStamp(3, 100) });

        Assert.Equal(new ReportStamp(3, 100), next.Stamp);
        Assert.Same(first.Problems[0], next.Problems[0]);
        Assert.NotSame(first.Problems[0], Decode(First with { Stamp = new ReportStamp(4, 1) }).Problems[0]);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Each_frame_gives_what_the_codec_alone_gives_also_when_it_is_damaged(int seed)
    {
        var random = new Random(seed);
        var reports = new RepeatedReports();
        var report = First;
        for (var turn = 0; turn < 3000; turn++)
        {
            report = report with { Stamp = report.Stamp with { Sequence = random.NextInt64(-5, 1L << random.Next(63)) } };
            report = random.Next(10) == 0 ? report with { Led = random.Next(3), AttachedAt = report.Stamp } : report;
            var frame = FrameOf(report);
            if (random.Next(3) == 0)
            {
                var nearNumber = frame.AsSpan().IndexOf("sequence"u8) + random.Next(6, 16);
                frame[random.Next(2) == 0 ? nearNumber : random.Next(frame.Length)] = "019-+.e }\""u8[random.Next(10)];
            }

            Assert.Equal(Result(() => PeerCodec.Decode(frame)), Result(() => reports.Decode(default, frame)));
        }
    }

    private static byte[] FrameOf(MemberReport report) => PeerCodec.Encode(new ReportFrame(report));

    /// <summary>Null: it is refused.</summary>
    private static byte[]? Result(Func<PeerMessage> decode)
    {
        try
        {
            return PeerCodec.Encode(decode());
        }
        catch (FormatException)
        {
            return null;
        }
    }
}
