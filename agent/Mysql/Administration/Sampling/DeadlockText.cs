using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Administration;

/// <summary>Reads the last deadlock in SHOW ENGINE INNODB STATUS, and leaves out its values and rows.</summary>
internal static partial class DeadlockText
{
    private const string Title = "\nLATEST DETECTED DEADLOCK\n";
    private const int MostParties = 4;

    /// <summary>MySQL cuts a session's line and statement after 1,023 bytes, also within a string.</summary>
    private const int UncutBytes = 1000;

    private const RegexOptions Options = RegexOptions.Multiline | RegexOptions.ExplicitCapture;

    /// <summary>Empty: there was none.</summary>
    public static List<DeadlockParty> Read(string status)
    {
        var begins = status.IndexOf(Title, StringComparison.Ordinal);
        var parties = new List<DeadlockParty>();
        for (var at = begins; at >= 0 && parties.Count < MostParties;)
        {
            var number = parties.Count + 1;
            var end = status.IndexOf("\n*** WE ROLL BACK TRANSACTION (", at, StringComparison.Ordinal);
            var start = status.IndexOf($"\n*** ({number}) TRANSACTION:\n", at, StringComparison.Ordinal);
            if (start < 0 || end < start || Session().Match(status, start, end - start) is not { Success: true } session)
            {
                break;
            }

            var from = session.Index + session.Length;
            at = status.IndexOf($"\n*** ({number}) ", from, end - from, StringComparison.Ordinal);
            if (at < 0)
            {
                break;
            }

            var statement = status[from..at];
            var isVictim = status.AsSpan(end).StartsWith($"\n*** WE ROLL BACK TRANSACTION ({number})");
            // A string may contain lines like InnoDB's. Then what follows is a value.
            var endsInString = IsOpen(statement) && Encoding.UTF8.GetByteCount(status.AsSpan(session.Index..at)) < UncutBytes;
            parties.Add(new DeadlockParty(SessionOf(session, statement), endsInString ? "" : WaitedFor(status[at..end], number), isVictim));
            at = endsInString ? -1 : at;
        }

        return parties;
    }

    private static PastSession SessionOf(Match session, string statement)
    {
        var found = session.Groups;
        var account = found["user"].Success ? $"{found["user"]}@{found["host"]}" : "replication";
        var id = long.Parse(found["id"].ValueSpan, CultureInfo.InvariantCulture);
        return new PastSession(id, account, StatementText.OfSql(statement), Idle: false);
    }

    private static bool IsOpen(string statement)
    {
        var lexer = new SqlLexer(Encoding.UTF8.GetBytes(statement), default);
        do
        {
            lexer.Next();
        }
        while (lexer.Token != SqlToken.End);
        return lexer.IsUncertain;
    }

    private static string WaitedFor(string locks, int number)
    {
        var at = locks.IndexOf($"\n*** ({number}) WAITING FOR THIS LOCK TO BE GRANTED:\n", StringComparison.Ordinal);
        if (at < 0 || Lock().Match(locks, at) is not { Success: true, Groups: var found })
        {
            return "";
        }

        var table = $"{found["schema"]}.{found["table"]}".Replace("``", "`", StringComparison.Ordinal);
        return found["index"].Success ? $"{table}, index {found["index"]}" : table;
    }

    /// <summary>A client has an address, or a host's name and perhaps an address. The applier has neither.</summary>
    [GeneratedRegex(
        @"^MySQL thread id (?<id>[0-9]{1,18}), OS thread handle [0-9]+, query id [0-9]+"
        + @"((( \S{1,255})? (?<host>[0-9a-f]{0,4}[.:][0-9a-f.:]{2,45})| (?<host>localhost)) (?<user>\S{1,32}))?.*",
        Options)]
    private static partial Regex Session();

    [GeneratedRegex(
        @"^(RECORD LOCKS .{0,80} index (?<index>.{1,64}) of table|TABLE LOCK table) "
        + @"`(?<schema>([^`\n]|``){1,64})`\.`(?<table>([^`\n]|``){1,64})`",
        Options)]
    private static partial Regex Lock();
}
