using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>
/// A problem of the machine that lasts until it is cleared. Work outside of the core posts <see cref="ConditionChanged"/>, and the problem
/// then appears in the node's reports, in the order of these declarations.
/// </summary>
public sealed class Condition
{
    private static int _declared;

    public static readonly Condition DiskFull = new(ReasonCodes.DiskFull, EventCodes.DiskFull, "the disk has room again");
    public static readonly Condition Unguarded = new(ReasonCodes.Unguarded, EventCodes.Unguarded, "the guard is running again");
    public static readonly Condition Unsuitable = new(ReasonCodes.Unsuitable);
    public static readonly Condition ApiAccess = new(
        ReasonCodes.ApiAccess, EventCodes.ApiAccess, "the API's tokens and certificate are valid again");
    public static readonly Condition SessionProxy = new(ReasonCodes.SessionProxy, EventCodes.SessionProxy, "the session proxy runs again");
    public static readonly Condition Backups = new(ReasonCodes.Backups, EventCodes.Backups, "backups work again");
    public static readonly Condition BackupGap = new(
        ReasonCodes.BackupGap, EventCodes.BackupGap, "a base copy holds what the archived log lacks");
    public static readonly Condition Unverifiable = new(ReasonCodes.Unverifiable);
    public static readonly Condition JobFails = new(ReasonCodes.JobFails, EventCodes.JobFails, "all background jobs work again");

    private Condition(ReasonCode problem, EventCode? changed = null, string cleared = "")
    {
        Problem = problem;
        Changed = changed;
        Cleared = cleared;
        Order = _declared++;
    }

    internal ReasonCode Problem { get; }

    /// <summary>The event for each change; null: none.</summary>
    internal EventCode? Changed { get; }

    /// <summary>The text of that event when the problem is gone.</summary>
    internal string Cleared { get; }

    internal int Order { get; }
}
