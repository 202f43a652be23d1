using MySqlHa.Model;

namespace MySqlHa.Standby;

/// <summary>On a standby's leader: gives its full-text tables the primary's stop words, which the log lacks. One table at a time.</summary>
internal sealed class StopWordFollower(IStandbyNode node, CancellationToken leads)
{
    /// <summary>A rebuild holds up the log, and may fill a disk. After one that has not succeeded, no node begins another soon.</summary>
    private static readonly TimeSpan AfterFailure = TimeSpan.FromDays(1);

    private Task _rebuild = Task.CompletedTask;

    /// <summary>Why a search could find other rows after a promotion; null: no cause is known.</summary>
    public string? Risk { get; private set; }

    /// <summary>The risk will not end without an operator.</summary>
    public bool HasFailed { get; private set; }

    /// <param name="primary">Null: it does not name its stop words.</param>
    /// <param name="mayRebuild">False: the statements that end a difference may still come, or a promotion is under way.</param>
    public async Task AdvanceAsync(StopWordList? primary, bool mayRebuild)
    {
        var isRebuilding = !_rebuild.IsCompleted;
        var own = primary is { Tables.IsEmpty: false } ? await node.StopWords.ListAsync(leads) : null;
        var isSettled = primary?.IsSettled != false && own?.IsSettled != false;
        var wanted = FirstDiffering(primary, own);
        HasFailed = wanted is not null && !isRebuilding && HasFailedLately();
        Risk = wanted is null ? Unsettled(isSettled) : Differing(wanted.Table);
        if (wanted is not null && isSettled && mayRebuild && !isRebuilding && !HasFailed)
        {
            _rebuild = node.StopWords.RebuildAsync(wanted, leads);
        }
    }

    private static TableStopWords? FirstDiffering(StopWordList? primary, StopWordList? own)
    {
        var ours = (own?.Tables ?? []).ToDictionary(one => one.Table, one => one.Words);
        return primary?.Tables.FirstOrDefault(theirs => ours.TryGetValue(theirs.Table, out var words) && words != theirs.Words);
    }

    private static string? Unsettled(bool isSettled) =>
        isSettled ? null : "the stop words of full-text tables are still being compared with the primary's; try again in 20 s";

    private string Differing(TableName table) => HasFailed
        ? $"{table} lacks the primary's stop words, and a rebuild has failed; run 'mysqlha standby recopy' on the standby"
        : $"the standby has yet to rebuild {table} with the primary's stop words; wait for that";

    private bool HasFailedLately() =>
        node.View!.Members.Any(member => DateTimeOffset.UtcNow - member.Checks?.UnfinishedRebuild < AfterFailure);
}
