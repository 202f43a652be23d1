using System.Collections.Immutable;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Core;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Runtime;

/// <summary>On every node: reports the <see cref="ServerNotes"/>, and keeps client.cnf at the application's current password.</summary>
internal sealed class NotesJob(string clientFile, MysqldSetup setup, LoopPort loop)
{
    private static readonly TimeSpan FollowersTimeout = TimeSpan.FromSeconds(10);
    private readonly Lock _lock = new();
    private readonly Lock _posting = new();
    private ServerNotes _notes = new(ServerNotes.Pending);
    private ServerNotes? _posted;
    private (LocalServer? Server, long Count) _refused;
    private (LocalServer Server, ApplicationPassword Password, MysqlAccount Account)? _written;

    /// <summary>Commands may be waiting for the next check.</summary>
    public bool IsAwaited => loop.View is { Established: true } view && view.Member(view.Self) is { Readable: true } self
        && ServerNotes.AwaitsTimeZones(view, self);

    /// <summary>Thread-safe, because session proxies refuse logins before a server sees them.</summary>
    public void CountRefusals(long count, DateTimeOffset at) =>
        Change(notes => notes with { TlsRefusals = new TlsRefusals((notes.TlsRefusals?.Count ?? 0) + count, at) });

    public void ReportFlushes(OneFlushState? state) => Change(notes => notes with { OneFlush = state });

    public void ReportToolLogins(string? digest)
    {
        Change(notes => notes with { ToolLogins = digest });
        Post();
    }

    /// <param name="zonesFailed">This node could not load time zones.</param>
    public async Task<string> CheckAsync(LocalServer? server, bool zonesFailed, CancellationToken life)
    {
        Post();
        var outcome = server is null ? null : await server.InspectAsync(ServerFacts.ReadAsync, life);
        if (outcome is not Outcome<ServerFacts>.Done { Value: { IsOpen: true } facts })
        {
            // The data of a closed server may be empty or outdated. A server that refuses the query must not keep commands waiting.
            var refuses = outcome is Outcome<ServerFacts>.Failed;
            Change(notes => notes with { TimeZones = refuses ? "" : ServerNotes.Pending });
            return "";
        }

        var known = _refused.Server == server ? _refused.Count : 0;
        _refused = (server, facts.TlsRefusals?.Count ?? 0);
        if (facts.TlsRefusals is { } refusals && refusals.Count > known)
        {
            CountRefusals(refusals.Count - known, refusals.LastAt);
        }

        var zones = facts.HasTimeZones ? ServerNotes.Loaded : zonesFailed ? ServerNotes.Unavailable : ServerNotes.Pending;
        Change(notes => notes with { TimeZones = zones });

        // A standby gets a rotation and its password separately. Until it has both, the old password is the one that works.
        var awaitsPassword = loop.Standby is { Phase: StandbyPhase.Following } standby && standby.Login?.Salt != facts.Password.Salt;
        var account = facts.Password.AccountOf(setup.WantedAccounts(loop));
        if (_written != (server!, facts.Password, account) && !awaitsPassword)
        {
            await WriteClientFileAsync(server!, facts.Password, account, life);
        }

        Post();
        return "";
    }

    /// <summary>If the query fails, the last result stays valid.</summary>
    public async Task<string> CheckZoneChangeAsync(LocalServer? server, CancellationToken life)
    {
        if (server is null)
        {
            Change(notes => notes with { TimeZonesChangedAt = null });
            return "";
        }

        var outcome = await server.InspectAsync(TimeZones.ReplacedSinceStartAsync, life);
        if (outcome is Outcome<DateTimeOffset?>.Done changed)
        {
            Change(notes => notes with { TimeZonesChangedAt = changed.Value });
        }

        return "";
    }

    /// <summary>If the query fails, the last result stays valid.</summary>
    /// <param name="leader">Null: this node does not lead.</param>
    public async Task<string> CheckBinlogReadersAsync(LocalServer? leader, CancellationToken life)
    {
        var outcome = leader is null
            ? new Outcome<ImmutableArray<string>>.Done([])
            : await leader.InspectAsync(leader.RefusedReaders.ListAsync, life);

        // Notes compare arrays by reference, so an equal one would be posted again.
        if (outcome is Outcome<ImmutableArray<string>>.Done { Value: var readers } && !readers.SequenceEqual(_notes.BinlogReaders ?? []))
        {
            if (readers.Except(_notes.BinlogReaders ?? []).ToList() is { Count: > 0 } added)
            {
                loop.PostOrWait(new EventRaised(RefusedReaders.EventOf(NewNames.List(added))));
            }

            Change(notes => notes with { BinlogReaders = readers.IsEmpty ? null : readers });
        }

        return "";
    }

    /// <summary>Each holder also gets one event, so that a stall can be explained afterwards.</summary>
    /// <param name="leader">Null: this node does not lead.</param>
    public async Task CheckBlockedTableAsync(LocalServer? leader, ImmutableArray<ServerSession> busy, CancellationToken life)
    {
        var outcome = leader is not null && LeaderNotices.MayBlockTable(busy)
            ? await leader.InspectAsync(connection => LeaderNotices.BlockedTableAsync(connection, busy), life)
            : null;
        var blocked = (outcome as Outcome<BlockedTable?>.Done)?.Value;
        if (blocked is not null && blocked.Session != _notes.BlockedTable?.Session)
        {
            loop.PostOrWait(new EventRaised(LeaderNotices.EventOf(blocked)));
        }

        Change(notes => notes with { BlockedTable = blocked });
    }

    /// <summary>Waits until all nodes that take clients have the answer's rotation, and names the members that do not have it.</summary>
    public static async Task<OperatorAnswer> SpreadAsync(OperatorAnswer answer, LoopPort loop, CancellationToken life)
    {
        var late = await LateMembersAsync(loop, member => member.PasswordRotation == answer.Rotation, life);
        var text = $"{answer.Reason.Text}. This holds on {late} only after catching up; see 'mysqlha status'";
        return late.Length == 0 ? answer : answer with { Reason = answer.Reason with { Text = text } };
    }

    /// <summary>Waits until this holds for all nodes that take clients. Returns the names of the members for which it does not.</summary>
    public static async Task<string> LateMembersAsync(LoopPort loop, Func<MemberView, bool> holds, CancellationToken life)
    {
        await UntilAllAsync(loop, holds, FollowersTimeout * 1.5, life);
        return string.Join(", ", from member in loop.View?.Members ?? [] where member.IsMember() && !holds(member) select member.Name);
    }

    private static async Task UntilAllAsync(LoopPort loop, Func<MemberView, bool> holds, TimeSpan timeout, CancellationToken life)
    {
        var limit = ServerCalls.Within(timeout, life);
        while (!limit.IsCancellationRequested && loop.View?.Members.Where(m => m.Readable).All(holds) != true)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), CancellationToken.None);
        }
    }

    private async Task WriteClientFileAsync(LocalServer server, ApplicationPassword password, MysqlAccount account, CancellationToken life)
    {
        // The file is used with other nodes too, so it keeps the old password until they accept the new one.
        if (password.Rotation is { Finished: false } && _written?.Server == server)
        {
            var outcome = await server.InspectAsync(ServerFacts.ExecutedAsync, life);
            if (outcome is Outcome<GtidSet>.Done { Value: var executed })
            {
                await UntilAllAsync(loop, m => m.Executed.Contains(executed), FollowersTimeout, life);
            }
        }

        ClientFile.Write(clientFile, account, password.Rotation?.Number);
        _written = (server, password, account);
        Change(notes => notes with { Password = password.Rotation });
    }

    private void Change(Func<ServerNotes, ServerNotes> change)
    {
        lock (_lock)
        {
            _notes = change(_notes);
        }
    }

    private void Post()
    {
        lock (_posting)
        {
            var notes = Volatile.Read(ref _notes);
            if (notes != _posted)
            {
                _posted = notes;
                loop.PostOrWait(new ServerNoted(notes));
            }
        }
    }
}
