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
    public static async Task<RestorePlan> PlanAsync(this ArchiveReader reader, RestorePoint point, CancellationToken cancellation)
    {
        while (true)
        {
            var planner = new RestorePlanner(
                await reader.KnownAsync(cancellation),
                piece => piece.Unread is null ? reader.TransactionsAsync(piece.Name, cancellation) : throw new UnreadException(piece));
            try
            {
                var (plans, refusal) = await PlansAsync(planner, point);
                var unclear =
                    plans.SelectMany(p => p.Log.Where(o => o.Unread == 0 || (o.Unread > 0 && !p.Replayed.Contains(o.Head.Holds))));
                if (unclear.FirstOrDefault() is { } run)
                {
                    await reader.Log.SplitAsync(run, cancellation);
                }
                else if (!await reader.ExamineAsync(plans.Select(p => p.Copy), plans.SelectMany(p => p.Log), cancellation))
                {
                    return refusal is null ? Completed(reader, plans[0]) : throw refusal;
                }
            }
            catch (UnreadException e)
            {
                await reader.Log.SplitAsync(e.Run, cancellation);
            }
        }
    }

    /// <summary>
    /// Restores a moment. After a damaged object it begins again without that object, for example with an older base copy.
    /// </summary>
    /// <param name="restore">Is called with each plan, and leaves nothing behind if it fails.</param>
    public static async Task<T> RestoreAsync<T>(
        this ArchiveReader reader, RestorePoint point, Func<RestorePlan, Task<T>> restore, CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                return await restore(await reader.PlanAsync(point, cancellation));
            }
            catch (BackupDamagedException e)
            {
                if (!await reader.ReadAsync([reader.Vault.Relative(e.Name)], cancellation))
                {
                    throw;
                }
            }
        }
    }

    private static RestorePlan Completed(ArchiveReader reader, RestorePlan plan) => plan with
    {
        Log = [.. plan.Log.Select(reader.WithLength)],
        Notes = reader.HasExamined([plan.Copy], plan.Log) ? plan.Notes : plan.Notes.Add(ArchiveSurvey.Partly),
    };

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
                plans.Add(await planner.PlanAsync(new RestorePoint.AtTransaction(near.Source, near.Number, Before: false)));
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
