using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// Which of the cluster's settings the running mysqld uses. What must survive a restart of the agent is in <see cref="LocalSettings"/>.
/// </summary>
internal sealed class SettingsTracker
{
    private long? _tried;
    private SettingsTaken? _done;

    /// <summary>Settings that mysqld reads only when it starts, and that have changed since.</summary>
    public ImmutableArray<string> PendingRestart { get; private set; } = [];

    public ImmutableArray<Reason> Problems { get; private set; } = [];

    /// <summary>Nothing is tried again before this instant; <see cref="Instant.Never"/>: nothing has to be.</summary>
    public Instant RetryAt { get; private set; } = Instant.Never;

    /// <summary>The version that the running mysqld uses, except for settings that are pending or failed; null: none yet.</summary>
    public long? Version => _done?.Version;

    /// <summary>After a restart of mysqld, settings that were changed at runtime are gone, and so are pending ones.</summary>
    public void Reset()
    {
        _tried = null;
        _done = null;
        PendingRestart = [];
        Problems = [];
        RetryAt = Instant.Never;
    }

    public bool IsDue(SettingsTaken wanted, Instant now) => _tried != wanted.Version || now >= RetryAt;

    /// <summary>There was nothing to change.</summary>
    public void Done(SettingsTaken wanted)
    {
        _done = wanted;
        _tried = wanted.Version;
        PendingRestart = [];
        Problems = [];
        RetryAt = Instant.Never;
    }

    public void Began(SettingsTaken wanted) => _tried = wanted.Version;

    public void Failed(Reason failure, Instant retryAt)
    {
        Problems = [failure];
        RetryAt = retryAt;
    }

    /// <summary>A setting that mysqld reads only when it starts is pending if mysqld was started with another value.</summary>
    public void Applied(SettingsTaken wanted, SettingsResult result, SettingsTaken begun, Instant retryAt)
    {
        _done = wanted;
        PendingRestart =
            [.. result.AtStartOnly.Where(k => wanted.Values.GetValueOrDefault(k) != begun.Values.GetValueOrDefault(k))
                .Order(StringComparer.Ordinal)];
        Problems = result.NotTaken;
        RetryAt = result.NotTaken.IsEmpty ? Instant.Never : retryAt;
    }
}
