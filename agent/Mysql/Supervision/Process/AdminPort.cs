using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace MySqlHa.Supervision;

/// <summary>
/// mysqld's administrative interface, on a loopback port that is free at its start. The agent uses it when clients have taken all other
/// connections.
/// </summary>
public static class AdminPort
{
    private const string Setting = "admin_port = ";

    /// <summary>
    /// The lines for my.cnf. The port is below those of outgoing connections, one of which could take it during the start.
    /// </summary>
    public static string Choose()
    {
        for (var attempt = 0; attempt < 20; attempt++)
        {
            using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            var port = Random.Shared.Next(28_000, 30_000);
            try
            {
                probe.Bind(new IPEndPoint(IPAddress.Loopback, port));
                return FormattableString.Invariant($"admin_address = {IPAddress.Loopback}\n{Setting}{port}\n");
            }
            catch (SocketException)
            {
                // Another program has it.
            }
        }

        return "";
    }

    /// <summary>The port of the running server; null: it has none.</summary>
    public static int? Of(MysqldOptions options) =>
        File.ReadLines(options.ConfigFile).LastOrDefault(line => line.StartsWith(Setting, StringComparison.Ordinal)) is { } found
        && ushort.TryParse(found.AsSpan(Setting.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var port) ? port : null;
}
