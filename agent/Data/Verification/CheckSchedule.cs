using MySqlHa.Model;

namespace MySqlHa.Verification;

/// <summary>
/// Lets a pass end in time. Its share grows with its age, which needs no estimate of the work and survives restarts. That gives it up to
/// 21 hours of work before it is late.
/// </summary>
internal static class CheckSchedule
{
    /// <summary>Data counts as verified from the beginning of a pass until the end of the next. Both must fit into a week.</summary>
    public static readonly TimeSpan Longest = TimeSpan.FromDays(3.5);

    /// <summary>The 21 hours: 60 hours at a share that grows to a half give 15, and the last 12 hours give 6.</summary>
    private static readonly TimeSpan GrowsFrom = TimeSpan.FromHours(12);

    private static readonly TimeSpan GrowsUntil = TimeSpan.FromDays(3);

    public static double NeededShare(TimeSpan age, bool clientsSuffer)
    {
        var share = CheckPace.Urgent * Math.Clamp((age - GrowsFrom) / (GrowsUntil - GrowsFrom), 0, 1);
        return clientsSuffer ? share / 2 : share;
    }

    /// <summary>0 if the user has set the share.</summary>
    public static double NeededShare(IVerifiedNode node, DateTimeOffset began, ClientStrain strain) =>
        node.HasFixedCheckShare ? 0 : NeededShare(DateTimeOffset.UtcNow - began, strain.IsSeen());

    /// <summary>Adds what the running passes mean for <see cref="DataChecks.IsLate"/> and <see cref="DataChecks.IsOnSchedule"/>.</summary>
    public static CheckRecord Judged(CheckRecord record, bool leads, bool isSwitchedOff, DateTimeOffset now)
    {
        // A leader compares no rows. Its pass would be out of date when it follows again.
        var rows = leads || isSwitchedOff ? null : record.Rows;
        var pages = isSwitchedOff ? null : record.Pages;
        var checks = record.Checks;
        var isLate = now - rows?.Began > Longest || now - pages?.Began > Longest;
        var coversRows = leads || (now - (rows?.Began ?? checks.RowsAt) <= Longest && checks.LeftOut is null);
        var isOnSchedule = coversRows && now - (pages?.Began ?? checks.PagesAt) <= Longest;
        var hasChanged = isLate != checks.IsLate || isOnSchedule != checks.IsOnSchedule;
        return record with { Rows = rows, Checks = hasChanged ? checks with { IsLate = isLate, IsOnSchedule = isOnSchedule } : checks };
    }
}
