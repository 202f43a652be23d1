using System.Collections.Immutable;
using MySqlHa.Infra.Census;
using MySqlHa.Infra.Plan;
using Pulumi;
using Aws = Pulumi.Aws;

namespace MySqlHa.Infra.Survey;

/// <summary>
/// Changing the instance type stops the machines one by one. That could cost the majority unless all nodes say that they are healthy, so
/// otherwise all machines keep their types. Such a run still repairs nodes and opens the firewall; a later run changes the type.
/// </summary>
internal static class MachineTypes
{
    /// <summary>The types to keep, by machine name in AWS; empty: all get the configured type.</summary>
    public static async Task<IReadOnlyDictionary<string, string>> KeptAsync(Settings settings, AwsQueries queries, ICensus census)
    {
        var none = ImmutableDictionary<string, string>.Empty;
        var all = await queries.TryAsync("which machines this stack has", () => IdsAsync(settings, queries));
        var alike = await queries.TryAsync(
            $"which of them are {settings.InstanceType}", () => IdsAsync(settings, queries, settings.InstanceType));
        if (all.OrEmpty().Length < 2 || all.OrEmpty().Length == alike.OrEmpty().Length)
        {
            return none;
        }

        var machines = await queries.AskAsync("the details of the machines", () => Task.WhenAll(all.Select(id =>
            Aws.Ec2.GetInstance.InvokeAsync(new Aws.Ec2.GetInstanceArgs { InstanceId = id }, queries.Options)))) ?? [];
        queries.ThrowFailures();

        var running = machines.Where(m => m.InstanceState == "running").ToList();
        var unhealthy = await census.UnhealthyAsync(
            [.. running.Select(m => new CensusNode(NameOf(m), settings.PublicAddresses ? m.PublicIp : m.PrivateIp, m.PrivateIp))]);
        List<string> wrong =
        [
            .. machines.Except(running).Select(m => $"{NameOf(m)} is {m.InstanceState}"),
            .. unhealthy.Select(n => $"{n.Name} is unhealthy or does not answer this computer"),
        ];
        if (wrong.Count == 0)
        {
            return none;
        }

        queries.Warn($"instanceType '{settings.InstanceType}': {string.Join(", ", wrong)}, and this change stops the machines one by one:"
            + " they keep their types in this run. Run `pulumi up` again once all nodes are healthy");
        return machines.ToDictionary(NameOf, m => m.InstanceType);
    }

    /// <summary>Refuses a type on which no node can run. A cluster that already has the type gets only a warning.</summary>
    public static async Task<IEnumerable<string>> CheckAsync(Settings settings, AwsState found, AwsQueries queries)
    {
        if (MachineSize.Problem(settings) is not { } problem)
        {
            return [];
        }

        var isChange = await queries.TryAsync("the types of the machines", async () =>
            await IdsAsync(settings, queries) is [_, ..] && await IdsAsync(settings, queries, settings.InstanceType) is []);
        if (found.Volumes.Count == 0 || isChange)
        {
            return [problem];
        }

        queries.Warn(problem);
        return [];
    }

    private static string NameOf(Aws.Ec2.GetInstanceResult machine) => machine.Tags.GetValueOrDefault("Name", machine.Id);

    /// <param name="type">Null: any type.</param>
    private static Task<ImmutableArray<string>> IdsAsync(Settings settings, AwsQueries queries, string? type = null) =>
        queries.MachinesAsync(settings, ["pending", "running", "stopping", "stopped"], type is null ? [] : [("instance-type", type)]);
}
