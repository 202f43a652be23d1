namespace MySqlHa.Backups;

/// <summary>Why and how long base copies have to stay. <see cref="Retirement"/> deletes each at least a day later.</summary>
/// <param name="ids">All copies, oldest first.</param>
internal sealed class Retention(BackupSettings settings, Inventory inventory, IReadOnlyList<string> ids)
{
    public const string ForName = "name";

    /// <summary>The copy and its log serve all moments before the next copy. Until there is one, that is expected in time.</summary>
    public DateTimeOffset LogUntil(string id, DateTimeOffset now)
    {
        var next = ids.Where(other => string.CompareOrdinal(other, id) > 0).Select(BaseCopies.TimeOf).FirstOrDefault();
        var due = BaseCopies.TimeOf(id) + settings.Every;
        return (next ?? (due > now ? due.Value : now)) + settings.Keep;
    }

    /// <summary>Returns the rule that keeps the copy longest. Its end is null if the copy stays until it is deleted.</summary>
    public (string Why, DateTimeOffset? Until) Of(string id, DateTimeOffset now)
    {
        var rules = settings.Rule.EndsOf(id, ids).Prepend((Why: "point-in-time", Until: LogUntil(id, now)));
        var (why, until) = rules.MaxBy(rule => rule.Until);
        return inventory.NameOf(id) is { } name && !(name.Until < until) ? (ForName, name.Until) : (why, until);
    }
}
