using System.Buffers.Binary;
using System.Text;

namespace MySqlHa.Forwarding;

/// <summary>
/// The error packet that a client gets instead of a server's greeting. It has no SQL state, as servers send it before they know the
/// client's capabilities (https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_basic_err_packet.html).
/// </summary>
internal static class ErrorPacket
{
    /// <summary>ER_CON_COUNT_ERROR, which drivers treat as "try later".</summary>
    public const ushort TooManyConnections = 1040;

    /// <summary>
    /// ER_SERVER_SHUTDOWN, which drivers treat as "connect again". A client error such as 2003 would not work: MariaDB's library accepts
    /// none from a server, and shows "malformed packet" instead of the text.
    /// </summary>
    public const ushort NoServer = 1053;

    public static string WhyNoServer(ClientPort port, TimeSpan waited)
    {
        var time = $"{waited.TotalSeconds:0.#} s";
        return port switch
        {
            ClientPort.ReadWrite => $"no writable leader for {time}",
            ClientPort.ReadOnly => $"no server for {time}",
            _ => $"no follower for {time}, and this port never leads to the leader; try again, or see 'mysqlha status'",
        };
    }

    public static byte[] Of(ushort code, string text)
    {
        var packet = new byte[7 + Encoding.UTF8.GetByteCount(text)];
        var length = packet.Length - 4;
        packet[0] = (byte)length;
        packet[1] = (byte)(length >> 8);
        packet[2] = (byte)(length >> 16);
        packet[4] = 0xff;
        BinaryPrimitives.WriteUInt16LittleEndian(packet.AsSpan(5), code);
        _ = Encoding.UTF8.GetBytes(text, packet.AsSpan(7));
        return packet;
    }
}
