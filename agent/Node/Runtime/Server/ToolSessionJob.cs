using System.Collections.Immutable;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Runtime;

/// <summary>On every node: runs <see cref="ToolSessions"/>, and reports the logins that its server's sessions can have.</summary>
/// <param name="file">Keeps these logins for the next agent, because mysqld and its sessions outlive this one.</param>
internal sealed class ToolSessionJob(string file, MysqldHost host, NotesJob notes, LoopPort loop)
{
    private static readonly TimeSpan Usual = TimeSpan.FromSeconds(1);

    /// <summary>A follower that catches up shows a removed account the later commits of about this time.</summary>
    private static readonly TimeSpan WhileBehind = TimeSpan.FromMilliseconds(50);

    private (LocalServer Server, ToolSessions Sessions)? _checking;
    private ImmutableSortedSet<string>? _saved = File.Exists(file) ? [.. File.ReadAllLines(file)] : null;

    public TimeSpan UntilNext => _saved is { IsEmpty: false } && loop.View is { } view && MayBeBehind(view) ? WhileBehind : Usual;

    /// <summary>
    /// Waits until all nodes that take clients have ended the sessions, and names the members that have not. A new account is awaited too,
    /// because a node ends only the sessions of a password that it has seen.
    /// </summary>
    public static async Task<OperatorAnswer> AwaitAsync(OperatorAnswer answer, LoopPort loop, CancellationToken life)
    {
        // Another request may change the accounts meanwhile. What the leader reports after this change is new enough too.
        var enough = new HashSet<string?> { answer.ToolLogins };
        var hasLeaderEnded = false;
        if (answer.Reason.Is(RequestCodes.UserAdded))
        {
            _ = await NotesJob.LateMembersAsync(loop, member => member.ToolLogins is null || HasEnded(member), life);
            return answer;
        }

        var late = await NotesJob.LateMembersAsync(loop, HasEnded, life);
        var rest = late.Length == 0
            ? "Its sessions have ended on every node"
            : $"Its sessions have ended, except on {late}, where that happens after catching up; see 'mysqlha status'";
        return answer with { Reason = answer.Reason with { Text = $"{answer.Reason.Text}. {rest}" } };

        bool HasEnded(MemberView member)
        {
            var own = loop.View is { } view ? view.Member(view.Self)?.ToolLogins : null;
            hasLeaderEnded |= own == answer.ToolLogins;
            if (hasLeaderEnded && own is not null)
            {
                _ = enough.Add(own);
            }

            return enough.Contains(member.ToolLogins);
        }
    }

    public async Task<string> CheckAsync()
    {
        if (host.Server is not { } server)
        {
            notes.ReportToolLogins(null);
            return "";
        }

        if (_checking?.Server != server)
        {
            _checking = (server, new ToolSessions(_saved?.WithComparer(StringComparer.Ordinal)));
        }

        var sessions = _checking!.Value.Sessions;
        var outcome = await server.InspectAsync(sessions.EndRevokedAsync, host.Life);
        if (outcome is not Outcome<Nothing>.Done || sessions.Logins is not { } logins)
        {
            return outcome is Outcome<Nothing>.Failed ? ServerCalls.Sentence(outcome) : "";
        }

        notes.ReportToolLogins(ToolSessions.DigestOf(logins));
        if (_saved?.SetEquals(logins) != true)
        {
            SecretFile.Replace(file, string.Concat(logins.Select(login => $"{login}\n")));
            _saved = logins;
        }

        return "";
    }

    /// <summary>A node that was cut off may get a change from the leader's server before it hears from the leader's agent.</summary>
    private static bool MayBeBehind(ClusterView view) =>
        view.Leader is not { } id || view.Member(id) is not { Liveness: MemberLiveness.Alive } leader
        || (leader.ToolLogins is not null && leader.ToolLogins != view.Member(view.Self)?.ToolLogins);
}
