namespace MySqlHa.Sessions;

/// <summary>Why a session cannot move to another server. Each answer is one of <see cref="CloseReasons"/>.</summary>
internal static class Obstacles
{
    /// <summary>See <see cref="SessionState.Obstacle"/>.</summary>
    public static string? In(SessionState state) => state switch
    {
        { Pins.Reason: { } reason } => reason,
        { Pins.LocksTables: true } => CloseReasons.TableLock,
        { IsInXa: true } => CloseReasons.Xa,
        { HasStatementMidway: true } => CloseReasons.Cursor,
        { Values.CannotMove: true } => CloseReasons.UserVariable,
        { Context.HasImmovableValue: true } => CloseReasons.SystemVariable,
        { Context: { HasTemporaryValue: true, IsUnconfirmed: false } } => CloseReasons.SystemVariable,
        { Context.TrackersChanged: true } => CloseReasons.UnknownState,
        { IsUntracked: true } => CloseReasons.UnknownState,
        { Deferred.AreStuck: true } => CloseReasons.UnknownState,
        _ => null,
    };

    /// <summary>Why the session cannot continue without its server; null: all of its state is known.</summary>
    public static string? ReasonToClose(SessionState state, bool locksAreCopied) => state switch
    {
        { Obstacle: { } obstacle } => obstacle,
        { Hidden.MayHoldLock: true } when !locksAreCopied => CloseReasons.UserLock,
        { Hidden.MayHaveObjects: true } => CloseReasons.UnknownState,
        { Context.IsUnconfirmed: true } => CloseReasons.UnknownState,
        { Values.VariablesChanged: true } => CloseReasons.UserVariable,
        { Values.InsertIdChanged: true } when HasAutoIsNull(state) => CloseReasons.LostValue,
        _ => null,
    };

    /// <summary>With this setting, any IS NULL may read the insert id.</summary>
    private static bool HasAutoIsNull(SessionState state) =>
        state.Context.Settings.Values["sql_auto_is_null"] is "1" or "ON";
}
