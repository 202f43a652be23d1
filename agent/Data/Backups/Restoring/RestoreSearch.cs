using System.Collections.Immutable;

namespace MySqlHa.Backups;

/// <summary>
/// Plans restores with what is known about an archive, and reads more of it until a plan no longer depends on unread objects.
/// </summary>
public static class RestoreSearch
{
    /// <summary>
    /// Throws <see cref="RestoreRefusedException"/>, <see cref="BackupStorageException"/>, and <see cref="BackupDamagedException"/> if an
    /// object was damaged or deleted meanwhile.
    /// </summary>
    public static async Task<RestorePlan> PlanAsync(
        this ArchiveReader reader, RestorePoint point, CancellationToken cancellation)
    {
        if (point is RestorePoint.AtName named)
        {
            var id = await StorageRetry.RunAsync(now => IdOfAsync(reader.Vault, named.Name, now), cancellation);
            point = new RestorePoint.AtCopy(id);
        }

        while (true)
        {
            var planner = new RestorePlanner(await reader.KnownAsync(cancellation), ReadAsync);
            try
            {
                var (plans, refusal) = await PlansAsync(planner, point);
                if (plans.SelectMany(UnclearRuns).FirstOrDefault() is { } run)
                {
                    await reader.Log.SplitAsync(run, cancellation);
                    continue;
                }

                var copies = plans.Select(plan => plan.Copy);
                var log = plans.SelectMany(plan => plan.Log);
                var knowsMore = await reader.ExamineAsync(copies, log, cancellation);
                if (!knowsMore)
                {
                    return refusal is null ? Completed(reader, plans[0]) : throw refusal;
                }
            }
            catch (UnreadException e)
            {
                await reader.Log.SplitAsync(e.Run, cancellation);
            }
        }

        Task<ImmutableArray<LoggedTransaction>> ReadAsync(ArchivedObject piece) =>
            piece.Unread is null
                ? reader.TransactionsAsync(piece.Name, cancellation)
                : throw new UnreadException(piece);
    }

    /// <summary>
    /// Restores a moment. After a damaged object it begins again without that object, for example with an older base copy.
    /// </summary>
    /// <param name="restore">Is called with each plan, and leaves nothing behind if it fails.</param>
    public static async Task<T> RestoreAsync<T>(
        this ArchiveReader reader,
        RestorePoint point,
        Func<RestorePlan, Task<T>> restore,
        CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                return await restore(await reader.PlanAsync(point, cancellation));
            }
            catch (BackupDamagedException e)
            {
                var knowsMore = await reader.ReadAsync([reader.Vault.Relative(e.Name)], cancellation);
                if (!knowsMore)
                {
                    throw;
                }
            }
        }
    }

    private static async Task<string> IdOfAsync(BackupVault vault, string name, CancellationToken cancellation)
    {
        var inventory = await Inventory.ReadAsync(vault, cancellation);
        var ids = inventory.Find(name);
        if (ids is not [var id])
        {
            throw new RestoreRefusedException($"several base copies have the name '{name}'; use one of {string.Join(", ", ids)}");
        }

        await inventory.RequireSealedNameAsync(id, cancellation);
        return id;
    }

    /// <summary>Runs whose end is not known, or of which the plan replays only a part.</summary>
    private static IEnumerable<ArchivedObject> UnclearRuns(RestorePlan plan) => plan.Log
        .Where(o => o.Unread == 0 || (o.Unread > 0 && !plan.Replayed.Contains(o.Head.Holds)));

    private static RestorePlan Completed(ArchiveReader reader, RestorePlan plan)
    {
        var isExamined = reader.HasExamined([plan.Copy], plan.Log);
        return plan with
        {
            Log = [.. plan.Log.Select(reader.WithLength)],
            Notes = isExamined ? plan.Notes : plan.Notes.Add(ArchiveSurvey.Partly),
        };
    }

    /// <summary>Returns the plan for the moment, or the plans for the moments that its refusal advises.</summary>
    private static async Task<(List<RestorePlan> Plans, RestoreRefusedException? Refusal)> PlansAsync(
        RestorePlanner planner, RestorePoint point)
    {
        try
        {
            return ([await planner.PlanAsync(point)], null);
        }
        catch (RestoreRefusedException e)
        {
            var plans = new List<RestorePlan>();
            foreach (var near in new[] { e.Earlier, e.Later }.OfType<LoggedTransaction>())
            {
                var advised = new RestorePoint.AtTransaction(near.Source, near.Number, Before: false);
                plans.Add(await planner.PlanAsync(advised));
            }

            return (plans, e);
        }
    }
}

/// <summary>The planner needs the transactions of objects that were not read.</summary>
internal sealed class UnreadException(ArchivedObject run) : Exception(run.Name)
{
    public ArchivedObject Run { get; } = run;
}
