using System.Text;
using MySqlHa.Auditing;
using MySqlHa.Tests.Fixtures.Audits;

namespace MySqlHa.Tests.Units.Auditing;

/// <summary>A general log as mysqld writes it. Each character of a text is one byte.</summary>
internal sealed class WrittenLog
{
    public const string Header = "mysqld, Version: 8.4.2 (x). started with:\nTcp port: 3306  Unix socket: s\n"
        + "Time                 Id Command    Argument\n";

    private readonly StringBuilder _text = new(Header);

    public byte[] Bytes => Encoding.Latin1.GetBytes(_text.ToString());

    public static string Head(uint connection, string command) =>
        FormattableString.Invariant($"{DateTime.UtcNow:yyyy-MM-dd'T'HH:mm:ss.ffffff}Z\t{connection,5} {command}\t");

    public static List<AuditRecord> Read(Stream log)
    {
        var state = new RecorderState();
        var records = new SessionRecords(
            state, "db1", new TableSearch(AuditedNode.Settings.Tables), (user, host) => OwnSessions.Include(user, host, ["10.0.0.2"]));
        for (var entries = new GeneralLogReader(log); entries.MoveNext();)
        {
            records.Take(entries);
        }

        records.EndRound();
        return records.Release(state.Held.Count);
    }

    public WrittenLog Add(uint connection, string command, string text)
    {
        _ = _text.Append(Head(connection, command)).Append(text).Append('\n');
        return this;
    }

    public WrittenLog Login(uint connection, string user, string host = "10.9.9.9") =>
        Add(connection, "Connect", $"{user}@{host} on  using SSL/TLS");

    public WrittenLog Query(uint connection, string sql) => Add(connection, "Query", sql);

    public List<AuditRecord> Records() => Read(new MemoryStream(Bytes));

    /// <summary>Those that are no successful logins.</summary>
    public List<string> Lines() => [.. Records().Where(r => r.Kind != AuditKinds.Login).Select(r => $"{r.Kind} {r.Account}: {r.Text}")];
}
