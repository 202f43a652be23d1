using MySqlHa.Infra.Components;
using MySqlHa.Infra.Plan;
using Aws = Pulumi.Aws;

namespace MySqlHa.Infra.Survey;

/// <summary>
/// Checks the account's Elastic IP and vCPU quotas, which are low in new accounts. Missing permission for the query is only a warning.
/// </summary>
internal static class Quotas
{
    private const string Addresses = "L-0263D0A3";
    private const string Processors = "L-1216C47A";

    /// <summary>Returns one sentence per problem. Checks only if resources remain to be created.</summary>
    public static async Task<IReadOnlyList<string>> CheckAsync(Settings settings, AwsState found, AwsQueries queries)
    {
        var problems = await Task.WhenAll(AddressesAsync(settings, queries), ProcessorsAsync(settings, found, queries));
        return [.. problems.OfType<string>()];
    }

    private static async Task<string?> AddressesAsync(Settings settings, AwsQueries queries)
    {
        if (!settings.PublicAddresses)
        {
            return null;
        }

        const string What = "how many addresses this account may have";
        var own = await queries.TryAsync(What, () => CountAsync(queries, new() { Tags = { [Tags.Stack] = Tags.Owner(settings) } }));
        if (own is null || own >= settings.Nodes)
        {
            return null;
        }

        var all = await queries.TryAsync(What, () => CountAsync(queries, new()));
        var most = await queries.TryAsync(What, () => LimitAsync(queries, Addresses));
        var others = all - own;
        return others + settings.Nodes > most
            ? $"nodes '{settings.Nodes}': each machine has an Elastic IP address, and this account may have {most} in {settings.Region}, "
                + $"of which others have {others}: ask AWS to raise the quota 'EC2-VPC Elastic IPs' first (Service Quotas, EC2); or "
                + "set owner, if this stack was renamed"
            : null;
    }

    private static async Task<string?> ProcessorsAsync(Settings settings, AwsState found, AwsQueries queries)
    {
        // The quota is for the types of these letters together; the others have quotas of their own.
        var isStandard = "acdhimrtz".Contains(settings.InstanceType[0]) && char.IsDigit(settings.InstanceType[1]);
        if (!isStandard || found.Volumes.Count >= settings.Nodes)
        {
            return null;
        }

        const string What = "how many processors this account may have";
        var each = await queries.TryAsync(What, async () => (int?)(await Aws.Ec2.GetInstanceType.InvokeAsync(
            new Aws.Ec2.GetInstanceTypeArgs { InstanceType = settings.InstanceType }, queries.Options)).DefaultVcpus);
        var most = each is null ? null : await queries.TryAsync(What, () => LimitAsync(queries, Processors));
        return settings.Nodes * each > most
            ? $"nodes '{settings.Nodes}': with {settings.InstanceType} that is {settings.Nodes * each} processors, and this account may "
                + $"run {most} in {settings.Region}: ask AWS to raise the quota 'Running On-Demand Standard instances' first "
                + "(Service Quotas, EC2), or choose a smaller instanceType"
            : null;
    }

    private static async Task<int?> CountAsync(AwsQueries queries, Aws.Ec2.GetEipsArgs of) =>
        (await Aws.Ec2.GetEips.InvokeAsync(of, queries.Options)).AllocationIds.OrEmpty().Length;

    private static async Task<int?> LimitAsync(AwsQueries queries, string quota)
    {
        var asked = new Aws.ServiceQuotas.GetServiceQuotaArgs { ServiceCode = "ec2", QuotaCode = quota };
        return (int)(await Aws.ServiceQuotas.GetServiceQuota.InvokeAsync(asked, queries.Options)).Value;
    }
}
