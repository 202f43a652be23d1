using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>
/// Lists the events of a server's binary log in order. It keeps its place at each one, so that attempts with a time limit get through any
/// backlog. After an interruption, the last event or compressed transaction is listed again.
/// </summary>
internal sealed class LogCursor(LinkPosition start)
{
    private LinkPosition _position = start;

    /// <summary>Throws <see cref="RefusedException"/> if the log is purged.</summary>
    public async Task AdvanceAsync(TableReader server, LinkPosition end, Action<Row> see)
    {
        _position = await SourceLog.ScanAsync(server, _position, end, found =>
        {
            if (!SourceLog.IsCompressed(found))
            {
                _position = _position with { File = found.Text("Log_name"), Offset = found.Number("Pos") };
            }

            see(found);
            return false;
        });
    }

    public void SkipTo(LinkPosition position) => _position = position;
}
