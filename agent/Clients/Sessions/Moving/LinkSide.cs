namespace MySqlHa.Sessions;

/// <summary>
/// The side of a link that a session is on. The other side may have another version of MySQL, a machine in another time zone, and other
/// default roles for the same account.
/// </summary>
/// <param name="Roles">Those that a login there activates.</param>
/// <param name="SystemZone">The result of <see cref="SystemZoneQuery"/> there.</param>
internal sealed record LinkSide(bool IsSource, string Roles, string SystemZone)
{
    private const string TimeZone = "time_zone", OfSystem = "SYSTEM";

    public static readonly string SystemZoneQuery = OffsetsOf($"'{OfSystem}'");

    /// <summary>Changes the session's state so that it means the same on the other side, where it has just logged in.</summary>
    public async Task<LinkSide> CrossAsync(BackendConnection link, SessionState state)
    {
        var query = BackendConnection.Select(
            "CURRENT_ROLE()", SystemZoneQuery, "@@time_zone", OffsetsOf("@@time_zone"));
        var result = await link.Add(query).RunAsync();
        var next = new LinkSide(!IsSource, result.Text(0), result.Text(1));
        var equalDefault = result.Text(3) == SystemZone ? result.Text(2) : null;
        var equalZone = next.SystemZone == SystemZone ? OfSystem : equalDefault;

        // A variable that the other side lacks is dropped unless the session has set it. Its assignment then closes the session.
        var context = state.Context;
        var available = await SessionDefaults.VariablesOfAsync(link);
        var lacked = SystemVariables.Inherited.Except(available.Values.Keys);
        var dropped = lacked.Where(IsUnchanged).ToList();
        context.Settings = Adapt(context.Settings);
        if (context.Roles == Roles)
        {
            context.Roles = next.Roles;
        }

        foreach (var statement in state.Statements.Values)
        {
            statement.Adapt(Adapt);
        }

        return next;

        bool IsUnchanged(string name) =>
            context.Settings.Values.GetValueOrDefault(name)
            == context.Inherited.Values.GetValueOrDefault(name);

        SessionSettings Adapt(SessionSettings settings)
        {
            var zone = settings.Values[TimeZone];
            if (zone == OfSystem)
            {
                zone = equalZone ?? throw new SessionClosedException(CloseReasons.SystemVariable);
            }

            return settings.Without(dropped).With(TimeZone, zone);
        }
    }

    /// <summary>MySQL has only an abbreviation for its machine's zone, so zones are compared in winter and in summer.</summary>
    private static string OffsetsOf(string zone) =>
        $"CONCAT(CONVERT_TZ('2026-01-15', '+00:00', {zone}), CONVERT_TZ('2026-07-15', '+00:00', {zone}))";
}
