using System.Collections.Immutable;
using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Standby;

/// <summary>On a standby's leader: gives its full-text tables the primary's stop words, which the log lacks. One table at a time.</summary>
internal sealed class StopWordFollower(IStandbyNode node, CancellationToken leads)
{
    /// <summary>The log may bring a statement this much sooner than the primary's note brings its result.</summary>
    private static readonly TimeSpan NoteDelay = TimeSpan.FromSeconds(12);

    /// <summary>A rebuild holds up the log, so one that fails is not repeated soon.</summary>
    private static readonly TimeSpan AfterFailure = TimeSpan.FromHours(1);

    private Dictionary<TableStopWords, long> _missingSince = [];
    private Dictionary<TableStopWords, long> _failedAt = [];
    private (TableStopWords Table, Task<Outcome<Nothing>> Result)? _rebuild;

    /// <summary>Why a search could find other rows after a promotion; null: no cause is known.</summary>
    public string? Risk => _failedAt.Keys.FirstOrDefault() is { } failed
        ? $"the standby cannot give {failed.Table} the primary's stop words; run 'mysqlha standby recopy' on the standby"
        : _missingSince.Keys.FirstOrDefault() is { } missing
        ? $"the standby has yet to rebuild {missing.Table} with the primary's stop words; wait for that"
        : null;

    /// <summary>The risk will end without an operator.</summary>
    public bool IsAtWork => _missingSince.Count > 0 && _failedAt.Count == 0;

    /// <param name="primary">Null: it has named no table.</param>
    /// <param name="mayRebuild">False: the statements that end a difference may still come, or a promotion is under way.</param>
    public async Task AdvanceAsync(ImmutableArray<TableStopWords>? primary, bool mayRebuild)
    {
        if (_rebuild is ({ } rebuilt, { IsCompleted: true } result))
        {
            _rebuild = null;
            if (await result is not Outcome<Nothing>.Done)
            {
                _failedAt[rebuilt] = Stopwatch.GetTimestamp();
            }
        }

        var own = (primary is null ? [] : await node.ListStopWords(leads)).ToDictionary(one => one.Table, one => one.Words);
        var now = Stopwatch.GetTimestamp();
        _missingSince = (primary ?? []).Distinct().Where(one => own.GetValueOrDefault(one.Table, one.Words) != one.Words)
            .ToDictionary(one => one, one => _missingSince.GetValueOrDefault(one, now));
        _failedAt = _failedAt.Where(one => _missingSince.ContainsKey(one.Key) && Stopwatch.GetElapsedTime(one.Value) < AfterFailure)
            .ToDictionary();
        var due = _missingSince.Where(one => Stopwatch.GetElapsedTime(one.Value) > NoteDelay).Select(one => one.Key).Except(_failedAt.Keys);
        if (_rebuild is null && mayRebuild && due.FirstOrDefault() is { } next)
        {
            _rebuild = (next, Outcomes.OfAsync(() => RebuildAsync(next), () => $"the rebuild of {next.Table}"));
        }
    }

    private async Task<Nothing> RebuildAsync(TableStopWords wanted)
    {
        await node.Rebuild(wanted, leads);
        return default;
    }
}
