using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// Which of the cluster's settings the running mysqld uses. What must survive a restart of the agent is in <see cref="LocalSettings"/>.
/// </summary>
internal sealed class SettingsTracker
{
    private long _mysqldRun = -1;
    private long? _tried;
    private SettingsTaken? _done;
    private (long Id, SettingsTaken Wanted)? _underWay;

    /// <summary>Settings that mysqld reads only when it starts, and that have changed since.</summary>
    public ImmutableArray<string> PendingRestart { get; private set; } = [];

    public ImmutableArray<Reason> Problems { get; private set; } = [];

    /// <summary>Nothing is tried again before this instant; <see cref="Instant.Never"/>: nothing has to be.</summary>
    public Instant RetryAt { get; private set; } = Instant.Never;

    /// <summary>The version that the running mysqld uses, except for settings that are pending or failed; null: none yet.</summary>
    public long? Version => _done?.Version;

    /// <summary>After a restart of mysqld, settings that were changed at runtime are gone, and so are pending ones.</summary>
    /// <param name="mysqldRun">A number that changes with each start of mysqld.</param>
    public void ResetIfRestarted(long mysqldRun)
    {
        if (mysqldRun != _mysqldRun)
        {
            _mysqldRun = mysqldRun;
            _tried = null;
            _done = null;
            _underWay = null;
            PendingRestart = [];
            Problems = [];
            RetryAt = Instant.Never;
        }
    }

    public bool IsDue(SettingsTaken wanted, Instant now) => _underWay is null && (_tried != wanted.Version || now >= RetryAt);

    /// <summary>There was nothing to change.</summary>
    public void Done(SettingsTaken wanted)
    {
        _done = wanted;
        _tried = wanted.Version;
        PendingRestart = [];
        Problems = [];
        RetryAt = Instant.Never;
    }

    public void Began(long id, SettingsTaken wanted)
    {
        _underWay = (id, wanted);
        _tried = wanted.Version;
    }

    /// <summary>Whether this effect was under way here.</summary>
    public bool Ended(long id, EffectResult result, SettingsTaken begun, Instant retryAt)
    {
        if (_underWay is not { } ended || ended.Id != id)
        {
            return false;
        }

        _underWay = null;
        if (result.Failure is { } failure)
        {
            Problems = [failure];
            RetryAt = retryAt;
            return true;
        }

        // A setting that mysqld reads only when it starts is pending if mysqld was started with another value.
        _done = ended.Wanted;
        PendingRestart =
            [.. result.AtStartOnly.Where(k => ended.Wanted.Values.GetValueOrDefault(k) != begun.Values.GetValueOrDefault(k))
                .Order(StringComparer.Ordinal)];
        Problems = result.NotTaken;
        RetryAt = result.NotTaken.IsEmpty ? Instant.Never : retryAt;
        return true;
    }
}
