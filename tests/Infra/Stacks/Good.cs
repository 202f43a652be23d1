using MySqlHa.Infra.Plan;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>A valid configuration, in which tests vary or break individual keys.</summary>
internal static class Good
{
    public const string Region = "eu-central-1";

    public static Settings Settings(params (string Key, string Value)[] values) =>
        SettingsReader.Read("dev", Region, values.ToDictionary(v => v.Key, v => v.Value)) with
        {
            AutoRanges = [Cidr.OfHost(OwnAddress.Text)!.Value],
        };

    public static ClusterPlan Plan(params (string Key, string Value)[] values) => ClusterPlan.Of(Settings(values));
}
