using MySqlHa.Core;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>For speed the simulator does not encode messages. No rule may rely on a property that the encoding leaves out.</summary>
internal static class Sent
{
    public static PeerMessage PartOf(PeerMessage message)
    {
        if (message is not ReportFrame { Report: { Status: { } status } report })
        {
            return message;
        }

        var sent = status with { UnderWay = GtidSet.Empty, ApplierTable = null };
        return new ReportFrame(report with { Status = sent });
    }
}
