using System.Collections.Concurrent;
using System.Diagnostics;
using MySqlHa.Administration;
using MySqlHa.Backups;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Standby;

/// <summary>
/// Sends a standby's status to its primary, and the application's password, the settings and the stop words the other way. It runs
/// beside the steps, so that a slow bucket delays none of them.
/// </summary>
internal sealed class NoteExchange(IStandbyNode node, BackupJobs backups, CancellationToken leads)
{
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, NoteBoard> _boards = [];
    private readonly ConcurrentDictionary<string, ClusterNote?> _notes = [];
    private Dictionary<string, DateTimeOffset> _expectedSince = [];
    private Task _running = Task.CompletedTask;
    private long _begun;
    private (SharedLogin? Login, string Key, string Settings, string StopWords, string Authority)? _posted;
    private long _sharedVersion;
    private long _postedAt;
    private string? _failure;
    private int _failures;

    /// <summary>Null: at most the last exchange has failed.</summary>
    public string? Problem =>
        _failures > 1 ? $"the cluster cannot exchange its status through the backups: {_failure}" : null;

    private string Self => node.View!.ClusterId;

    /// <summary>On a standby: the primary's last note that was read; null: none.</summary>
    public ClusterNote? NoteOf(StandbyRecord record) =>
        _notes.GetValueOrDefault(record.Turn.Primary);

    /// <summary>On a standby.</summary>
    public void Report(StandbyRecord record, StandbyStatus status)
    {
        var primary = record.Turn.Primary;
        BeginIfDue(cancellation => Task.WhenAll(
            PostAsync(new ClusterNote(record.Root, DateTimeOffset.UtcNow, status) { Authority = node.Authority }, cancellation),
            ReadAsync(primary, cancellation)));
    }

    /// <summary>On a primary.</summary>
    public StandbyProgress Watch(StandbyRecord record)
    {
        var standbys = record.Turn.Standbys;
        _expectedSince = standbys.ToDictionary(id => id, id => _expectedSince.GetValueOrDefault(id, DateTimeOffset.UtcNow));
        if (!standbys.IsEmpty)
        {
            // The primary may be lost at any time, so a new setting is sent at once.
            var version = node.View!.Configuration?.Version ?? 0;
            if (version != _sharedVersion && _running.IsCompleted)
            {
                _sharedVersion = version;
                _begun = 0;
            }

            BeginIfDue(cancellation => Task.WhenAll(
                standbys.Select(id => ReadAsync(id, cancellation)).Append(ShareAsync(record, cancellation))));
        }

        return new StandbyProgress
        {
            Standbys = [.. standbys.Select(StatusOf)],
            OtherAuthority = AuthorityOfStandbys(record),
            Problem = Problem,
        };
    }

    /// <summary>Before a promotion, which may follow a rotation or a new setting closely. It waits for a second at most.</summary>
    public Task ExchangeNowAsync(StandbyRecord record)
    {
        var primary = record.Turn.Primary;
        var earlier = _running;
        _running = Task.Run(async () =>
        {
            await earlier;
            await RunAsync(cancellation => primary == Self ? ShareAsync(record, cancellation) : ReadAsync(primary, cancellation));
        });
        return _running.EndsWithinAsync(TimeSpan.FromSeconds(1), leads);
    }

    private string? AuthorityOfStandbys(StandbyRecord record) =>
        string.Concat(record.Turn.Standbys.Select(id => _notes.GetValueOrDefault(id)?.Authority)) is { Length: > 0 } pem ? pem : null;

    private StandbyStatus StatusOf(string standby)
    {
        var now = DateTimeOffset.UtcNow;
        var note = _notes.GetValueOrDefault(standby);
        var status = note?.Status ?? new StandbyStatus(standby);
        var heardAt = note?.Status is null ? _expectedSince[standby] : note.At;
        var name = StandbyView.NameOf(standby);
        if (now - heardAt <= StandbyStatus.Late)
        {
            return status with { Problem = status.Problem is { } problem ? $"the standby {name} reports: {problem}" : null };
        }

        var silent = $"the standby {name} has not reported since {StandbyView.TextOf(heardAt)}; see 'mysqlha standby status' there,"
            + $" or run 'mysqlha standby forget {standby}' here";
        return status with { Idle = false, Problem = silent };
    }

    private async Task ShareAsync(StandbyRecord record, CancellationToken cancellation)
    {
        await using var session = new TableReader(node.Agent, cancellation);
        var password = ApplicationPassword.Of(await session.RowAsync(ApplicationPassword.Query));
        var account = node.ApplicationWith(password);

        // A standby whose primary was gone from the start does not know the first password.
        var isKnown = record.Root == Self || record.Login is not null || password.Salt.Length > 0;
        var login = isKnown ? new SharedLogin(account.User, password.Salt, account.Password) : null;
        var shared = OwnSettings.Of(node);
        var words = await node.StopWords.ListAsync(cancellation);
        var authority = node.Authority + AuthorityOfStandbys(record);
        var content = (
            login, backups.VaultOf(Self).Key, OwnSettings.TextOf(shared), $"{words.IsSettled}{string.Concat(words.Tables)}", authority);
        if (_posted != content || Stopwatch.GetElapsedTime(_postedAt) > NoteBoard.Renewal)
        {
            var note = new ClusterNote(record.Root, DateTimeOffset.UtcNow, Login: login);
            await PostAsync(note with { Settings = shared, StopWords = words, Authority = authority }, cancellation);
            _posted = content;
            _postedAt = Stopwatch.GetTimestamp();
        }
    }

    private Task PostAsync(ClusterNote note, CancellationToken cancellation) =>
        BoardOf(Self).PostAsync(backups.VaultOf(Self), note, cancellation);

    private async Task ReadAsync(string cluster, CancellationToken cancellation) =>
        _notes[cluster] = await BoardOf(cluster).ReadAsync(backups.VaultOf(cluster), cancellation);

    private NoteBoard BoardOf(string cluster) => _boards.GetOrAdd(cluster, _ => new NoteBoard());

    private void BeginIfDue(Func<CancellationToken, Task> exchange)
    {
        if (_running.IsCompleted && Stopwatch.GetElapsedTime(_begun) >= Every)
        {
            _begun = Stopwatch.GetTimestamp();
            _running = Task.Run(() => RunAsync(exchange), CancellationToken.None);
        }
    }

    private async Task RunAsync(Func<CancellationToken, Task> exchange)
    {
        try
        {
            await exchange(ServerCalls.Within(Timeout, leads));
            _failures = 0;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            _failure = e.Message;
            _failures++;
        }
    }
}
