using System.Text.RegularExpressions;

namespace MySqlHa.Infra.Plan;

/// <summary>What <c>mysqlha aws-watch</c> does on each machine: it grows volumes, feeds alarms, and stores the login.</summary>
/// <param name="MaxGb">The data volumes grow up to this size; null: they do not.</param>
/// <param name="AlarmsTo">An e-mail address or the ARN of a topic; null: no alarms.</param>
/// <param name="KeepsLogin">The application's login is kept in Secrets Manager.</param>
internal sealed partial record Monitoring(int? MaxGb, string? AlarmsTo, bool KeepsLogin)
{
    /// <summary>The stack's volumes, with their present sizes in AWS.</summary>
    public IReadOnlyList<ExistingVolume> Volumes { get; init; } = [];

    public static Monitoring? Read(ValueReader read, Settings settings)
    {
        int? max = read.Raw(StackKeys.DataGbMax) is null or "0"
            ? null
            : read.Number(StackKeys.DataGbMax with { Least = settings.DataGb });
        var to = read.Raw(StackKeys.AlarmsTo) == "none" ? null
            : read.Optional(StackKeys.AlarmsTo, Receiver(), "an e-mail address, the ARN of an SNS topic, or none");
        if (to?.Split(':') is [_, _, _, var region, ..] && region != settings.Region && region != SettingsReader.Placeholder)
        {
            read.Refuse(StackKeys.AlarmsTo, $"'{to}'", $"the topic is in {region}: use one in {settings.Region}");
        }

        var keepsLogin = read.Switch(StackKeys.LoginSecret);
        return max is null && to is null && !keepsLogin ? null : new Monitoring(max, to, keepsLogin);
    }

    /// <summary>The size that a machine gives its scratch volume when the data volume has reached its limit; 0: no such volume.</summary>
    public static int LargestScratchGb(Settings settings)
    {
        var configured = settings.Backup?.ScratchGb ?? 0;
        var dataGb = settings.Monitoring?.MaxGb ?? settings.DataGb;
        var inProportion = (int)Math.Ceiling((double)configured * dataGb / settings.DataGb);
        return Math.Max(configured, Math.Min(inProportion, (dataGb * 9 / 10) + 5));
    }

    /// <summary>
    /// Returns a volume's size, and the inputs to ignore. Pulumi ignores the size of a volume that is large enough, because the machine
    /// grows that volume. A new volume is as large as the largest of its kind, because it gets the same data.
    /// </summary>
    /// <param name="kind">data or scratch.</param>
    public static (int Gb, string[] Ignored) SizeOf(Settings settings, PlannedNode node, string kind, int planned)
    {
        var all = settings.Monitoring is { MaxGb: not null } monitoring ? monitoring.Volumes : [];
        int? Largest(string ending) => all.Where(v => v.Name.EndsWith(ending, StringComparison.Ordinal)).Max(v => (int?)v.Gb);
        var own = Largest($"-{node.Name}-{kind}");
        return (Math.Max(planned, own ?? Largest($"-{kind}") ?? 0), own >= planned ? ["size"] : []);
    }

    [GeneratedRegex(
        @"\A(arn:aws[a-z-]*:sns:[a-z0-9-]+:[0-9]{12}:[A-Za-z0-9_-]{1,256}|[^\s@:,;<>]{1,64}@[A-Za-z0-9-]+(\.[A-Za-z0-9-]+)+)\z")]
    private static partial Regex Receiver();
}
