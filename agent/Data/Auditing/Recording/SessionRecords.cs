using System.Text;
using System.Text.RegularExpressions;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Auditing;

/// <summary>Turns the entries of the general log into records, and follows the sessions that they belong to. It has no I/O.</summary>
/// <param name="isOwn">Whether a user and a host are those of one of the cluster's own sessions.</param>
internal sealed partial class SessionRecords(RecorderState state, string node, TableSearch tables, Func<string, string, bool> isOwn)
{
    /// <summary>In characters. A definition is rare, and has to be readable; other statements may come by the thousand.</summary>
    private const int LongestChange = 8000, LongestStatement = 1000;

    /// <summary>The server cuts the texts of logins and refusals at this many bytes.</summary>
    private const int LongestMessage = 1024;

    /// <summary>A session that is not listed any more has its last entries in the next file, whose records wait one more round.</summary>
    private const int MissesUntilRead = 2, MissesUntilForgotten = 4;

    private const int MostHops = 1000;

    private static readonly TimeSpan Folding = TimeSpan.FromSeconds(2);

    private readonly Dictionary<(uint, AuditRecord), AuditRecord> _held = [];
    private readonly Dictionary<string, string> _hops = [];
    private IReadOnlyDictionary<uint, ListedSession>? _listedBefore;
    private long _logins;
    private DateTimeOffset _lastAt;

    /// <summary>The server's sessions after the file ended; null: the server has ended.</summary>
    public IReadOnlyDictionary<uint, ListedSession>? Listed { get; set; }

    public void Take(GeneralLogReader entry)
    {
        var command = entry.Command;
        var isLogin = command.SequenceEqual("Connect"u8) || command.SequenceEqual("Change user"u8);
        _logins += entry.Text.EndsWith(" using SSL/TLS"u8) || entry.Text.EndsWith(" using TCP/IP"u8)
            || entry.Text.EndsWith(" using Socket"u8) ? 1 : 0;
        if (entry.Connection == 0 || (command.SequenceEqual("Init DB"u8) && entry.Text.StartsWith("Access denied "u8)))
        {
            // The server's own statements at its start, or a refusal that may belong to the login.
            return;
        }

        if (isLogin)
        {
            TakeLogin(entry, changesUser: command[1] == 'h');
            return;
        }

        var session = SessionOf(entry.Connection);
        EndLogin(entry.Connection, session, AuditKinds.Login, "");
        if (command.SequenceEqual("Query"u8) || command.SequenceEqual("Execute"u8) || command.SequenceEqual("Prepare"u8))
        {
            TakeStatement(entry, session, isRun: command[0] != 'P');
        }
        else if (command.SequenceEqual("Init DB"u8))
        {
            session.Schema = Message(entry);
        }
        else if (command.StartsWith("Binlog Dump"u8) && tables.All is { } all)
        {
            Add(entry, session, AuditKinds.Statement, "reads the binary log", all);
        }
        else if (command.SequenceEqual("Field List"u8))
        {
            // Its argument is any text without quotes, so no rule can tell the entries after it from imitations.
            Add(entry, session, AuditKinds.Statement, "lists the columns of a table (COM_FIELD_LIST)", tables.AnywhereIn(entry.Text));
        }
    }

    /// <summary>Call it after the last file of a round. Decides the logins of sessions that sent nothing.</summary>
    public void EndRound()
    {
        _listedBefore = Listed;
        foreach (var (connection, session) in state.Sessions)
        {
            var listed = Listed?.GetValueOrDefault(connection);
            session.Missed = listed is not null ? 0 : Math.Max(session.Missed + 1, Listed is null ? MissesUntilRead : 0);
            if (listed is { User: { } user } && user == session.User)
            {
                EndLogin(connection, session, AuditKinds.Login, "");
            }
            else if (session.Missed >= MissesUntilRead)
            {
                EndLogin(connection, session, AuditKinds.FailedLogin, "the connection ended before its first command");
            }

            if (session.Missed >= MissesUntilForgotten)
            {
                _ = state.Sessions.Remove(connection);
            }
        }
    }

    /// <summary>Removes the first held records, and returns those of clients, with their real addresses.</summary>
    public List<AuditRecord> Release(int count)
    {
        List<AuditRecord> released = [];
        Dictionary<(uint, AuditRecord), AuditRecord> firsts = [];
        foreach (var (connection, held, isAlwaysKept) in state.Held.Take(count))
        {
            var session = state.Sessions.GetValueOrDefault(connection);
            if (isAlwaysKept || session is not { IsOwn: true })
            {
                var client = _hops.GetValueOrDefault(session?.From ?? "") ?? session?.Client ?? held.Client;
                var record = client == held.Client ? held : held with { Client = client, Proxy = held.Client };
                if (!TryFold(firsts, 0, record))
                {
                    released.Add(record);
                }
            }
        }

        state.Held.RemoveRange(0, count);
        _held.Clear();
        return released;
    }

    /// <summary>Counts the record with an equal one of a moment ago. False: there is none, and it is the first of the next ones.</summary>
    private static bool TryFold(Dictionary<(uint, AuditRecord), AuditRecord> firsts, uint connection, AuditRecord record)
    {
        var key = (connection, record with { At = default, Count = 0 });
        if (firsts.TryGetValue(key, out var first) && record.At >= first.At && record.At - first.At < Folding)
        {
            first.Count += record.Count;
            return true;
        }

        firsts[key] = record;
        return false;
    }

    private static string Message(GeneralLogReader entry) =>
        Encoding.UTF8.GetString(entry.Text[..Math.Min(entry.Text.Length, LongestMessage)]);

    private static string? KindOf(SqlLexer lexer)
    {
        var second = lexer.Peek();
        if (lexer.Is("GRANT") || lexer.Is("REVOKE") || (lexer.Is("SET") && (second.Is("PASSWORD") || second.Is("DEFAULT"))))
        {
            return AuditKinds.Account;
        }

        if (lexer.Is("CREATE") || lexer.Is("ALTER") || lexer.Is("DROP") || lexer.Is("RENAME") || lexer.Is("TRUNCATE") || lexer.Is("IMPORT"))
        {
            return second.Is("TEMPORARY") || second.Is("PREPARE") ? null
                : (second.Is("USER") || second.Is("ROLE")) && !lexer.Is("TRUNCATE") ? AuditKinds.Account
                : AuditKinds.Definition;
        }

        // The server does not log what a procedure runs, which may be any SQL that its caller passes.
        return lexer.Is("CALL") ? AuditKinds.Call : null;
    }

    [GeneratedRegex(
        @"\A(?<user>.*)@(?<host>[^@ ]*)(?: as [^ ]*)? on (?<schema>.*) using (?:SSL/TLS|TCP/IP|Socket)\z", RegexOptions.Singleline)]
    private static partial Regex Login();

    [GeneratedRegex("@[^@ ]*(?: as [^ ]*)? on ")]
    private static partial Regex Host();

    private void TakeStatement(GeneralLogReader entry, LoggedSession session, bool isRun)
    {
        var modes = session.Modes | state.ServerModes;
        var end = StatementEnd.Find(entry, modes);
        var text = entry.Text;
        var isPlain = end.PlainLength == text.Length;
        if (session.IsOwn && ProxyNotes.In(text) is { } notes)
        {
            notes.ForEach(note => TakeNote(note, TimeOf(entry), session.Host));
            return;
        }

        var lexer = new SqlLexer(text, default);
        lexer.Next();
        if (lexer.Is("SET") || (end.IsDoubtful && end.PlainLength < "SET ".Length))
        {
            session.Modes |= isPlain ? ModeChanges.Of(text)
                : Encoding.Latin1.GetString(text).Contains("sql_mode", StringComparison.OrdinalIgnoreCase) ? SqlModes.Any : SqlModes.None;
        }
        else if (lexer.Is("USE"))
        {
            var name = lexer.Peek().Text;
            session.Schema = Encoding.UTF8.GetString(name[..Math.Min(name.Length, LongestMessage)]);
        }

        var kind = isRun ? KindOf(lexer) : null;
        var named = !isRun ? null : isPlain && kind != AuditKinds.Call ? tables.NamedIn(text, modes) : tables.AnywhereIn(text);
        var isUnclear = end.IsDoubtful || end.Imitates;
        if (kind is null && named is null && !isUnclear)
        {
            return;
        }

        var isChange = kind is AuditKinds.Definition or AuditKinds.Account;
        var longest = isChange ? LongestChange : LongestStatement;
        var shape = StatementShape.Of(text[..end.PlainLength], default, longest, kind == AuditKinds.Account).TrimEnd(';');
        shape = isPlain || shape.EndsWith('…') ? shape : $"{shape}…";
        if (kind is not null || named is not null)
        {
            Add(entry, session, kind ?? AuditKinds.Statement, shape, named, isAlwaysKept: isChange && !IsServers(session));
        }

        if (isUnclear)
        {
            var why = end.IsDoubtful ? "the entries after it may be part of its text" : "it has lines that imitate the log";
            Add(entry, session, AuditKinds.Unclear, $"{why}: {shape}", named, isAlwaysKept: end.Imitates);
        }
    }

    /// <summary>The agent and replication change definitions and accounts. The cluster's accounts for other machines never do.</summary>
    private static bool IsServers(LoggedSession session) => session.MayBeOwn && session.User is "" or OwnSessions.Agent;

    private void TakeNote(ProxiedClient note, DateTimeOffset at, string proxy)
    {
        if (note.Refused is { } user)
        {
            const string Why = "the proxy refused the account from this address, or without TLS";
            Hold(0, new AuditRecord(at, node, AuditKinds.FailedLogin, user, note.Client, Why) { Proxy = proxy });
        }
        else if (note.Through is { } hop)
        {
            if (_hops.Count >= MostHops)
            {
                _hops.Clear(); // proxies repeat the notes of their open connections
            }

            _hops[hop] = note.Client;
        }
        else if (note.Connection != 0)
        {
            var session = state.Sessions.GetValueOrDefault(note.Connection) ?? (state.Sessions[note.Connection] = new LoggedSession());
            session.Client ??= note.Client;
            session.From ??= note.From;
        }
    }

    private void TakeLogin(GeneralLogReader entry, bool changesUser)
    {
        var text = Message(entry);
        var known = state.Sessions.GetValueOrDefault(entry.Connection);
        if (Login().Match(text) is not { Success: true, Groups: var part })
        {
            TakeRefusal(entry, text);
            return;
        }

        var session = changesUser ? SessionOf(entry.Connection) : known ?? (state.Sessions[entry.Connection] = new LoggedSession());
        var isFirst = session.User is null;
        EndLogin(entry.Connection, session, AuditKinds.Login, "");
        session.User = part["user"].Value;
        session.Host = changesUser && session.Host.Length > 0 ? session.Host : part["host"].Value;
        session.Schema = part["schema"].Length > 0 ? part["schema"].Value : null;
        session.MayBeOwn = isFirst && isOwn(session.User, session.Host);
        session.LoginAt = TimeOf(entry);
        session.Logins = _logins;
        if ((!changesUser && !isFirst) || Host().Count(text) > 1)
        {
            session.MayBeOwn = false;
            Add(entry, session, AuditKinds.Unclear, "this login, or one with its id, has names that imitate the log", null);
        }
    }

    /// <summary>The names of a login are not quoted. One that imitates entries is refused, and its last line ends like a login.</summary>
    private void TakeRefusal(GeneralLogReader entry, string why)
    {
        var session = SessionOf(entry.Connection);
        session.MayBeOwn = false;
        session.LoginAt ??= TimeOf(entry);
        EndLogin(entry.Connection, session, AuditKinds.FailedLogin, why);
        if (session.User is "" || (session.Logins != 0 && session.Logins != _logins))
        {
            Add(entry, session, AuditKinds.Unclear, "the entries between this login and its refusal may be part of its names", null);
        }
    }

    private void EndLogin(uint connection, LoggedSession session, string kind, string text)
    {
        if (session.LoginAt is { } at)
        {
            session.LoginAt = null;
            var record = new AuditRecord(at, node, kind, session.User ?? "", session.Host, text) { Schema = session.Schema };
            Hold(connection, record);
        }
    }

    /// <summary>A session that began before the log did may have any sql_mode.</summary>
    private LoggedSession SessionOf(uint connection)
    {
        var session = state.Sessions.GetValueOrDefault(connection) ?? (state.Sessions[connection] = new LoggedSession());
        if (session.User is null)
        {
            var listed = Listed?.GetValueOrDefault(connection) ?? _listedBefore?.GetValueOrDefault(connection);
            session.User = listed is { IsReplication: false, User: { } user } ? user : "";
            session.Host = listed?.Host ?? "";
            session.Schema = listed?.Schema;
            session.Modes = SqlModes.Any;
            session.MayBeOwn = listed is { IsReplication: true } || isOwn(session.User, session.Host);
        }

        return session;
    }

    private DateTimeOffset TimeOf(GeneralLogReader entry) => _lastAt = entry.At ?? _lastAt;

    private void Add(GeneralLogReader entry, LoggedSession session, string kind, string text, string? named, bool isAlwaysKept = false)
    {
        var record = new AuditRecord(TimeOf(entry), node, kind, session.User ?? "", session.Host, text)
        {
            Schema = session.Schema,
            Tables = named,
        };
        Hold(entry.Connection, record, isAlwaysKept);
    }

    private void Hold(uint connection, AuditRecord record, bool isAlwaysKept = false)
    {
        if (!TryFold(_held, connection, record))
        {
            state.Held.Add(new HeldRecord(connection, record, isAlwaysKept));
        }
    }
}
