namespace MySqlHa.Infra.Plan;

/// <summary>The warnings that follow from the settings alone.</summary>
internal static class Advice
{
    /// <summary>A stack for production, or with the data of another server, gets one warning that lists its missing safeguards.</summary>
    public static IEnumerable<string> For(ClusterPlan plan)
    {
        var settings = plan.Settings;
        string[] ofPlan = plan.Warning is { } warning ? [warning] : [];
        var source = SourceOf(settings);
        if (source is null && !SettingsReader.IsProduction(settings.StackName))
        {
            return [.. Openings.Warnings(settings), .. ofPlan];
        }

        string[] lacks = [.. ofPlan, .. Lacks(settings), .. Openings.OpenToAll(settings)];
        var reason = source is null ? "" : $"gets its data by {source}, and ";
        var lines = string.Concat(lacks.Select(lack => $"\n- {lack}"));
        var list = $"the stack {settings.StackName} {reason}is not ready for production:{lines}";
        return lacks.Length == 0 ? Openings.BeyondQuota(settings) : [list, .. Openings.BeyondQuota(settings)];
    }

    /// <summary>The key that fills the cluster with existing data; null: the cluster begins empty.</summary>
    private static string? SourceOf(Settings settings) => settings switch
    {
        { Standby: not null } => StackKeys.StandbyOf.Name,
        { Restore: not null } => StackKeys.RestoreFrom.Name,
        { Link: not null } => StackKeys.LinkFrom.Name,
        _ => null,
    };

    private static IEnumerable<string> Lacks(Settings settings)
    {
        if (!settings.ProtectData)
        {
            yield return "`pulumi destroy` can delete the data: set protectData to true";
        }

        if (settings.Backup is null)
        {
            yield return "there are no backups: set backup.to to new";
        }

        if (settings.Monitoring?.AlarmsTo is null)
        {
            yield return "nobody gets alarms: set alarmsTo to an e-mail address or an SNS topic";
        }

        if (settings.Monitoring?.MaxGb is null)
        {
            yield return "data volumes that fill up do not grow: set dataGbMax";
        }

        if (settings.MaintenanceWindow is null)
        {
            yield return "security fixes wait for a reboot by hand: set maintenanceWindow, like sun:03:00-sun:04:00";
        }

        if (settings.ShowsAllWithoutToken)
        {
            yield return $"port {Ports.Http} shows the cluster's details to callers without a token: set withoutToken to census";
        }
    }
}
