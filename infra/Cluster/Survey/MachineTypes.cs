using System.Collections.Immutable;
using MySqlHa.Infra.Census;
using MySqlHa.Infra.Plan;
using Pulumi;
using Aws = Pulumi.Aws;

namespace MySqlHa.Infra.Survey;

/// <summary>
/// Changing the instance type stops the machines one by one. That could cost the majority unless all nodes say that they are healthy, so
/// otherwise all machines keep their types. This run repairs what it can and lets this computer in, and the next one changes the type.
/// </summary>
internal static class MachineTypes
{
    /// <summary>The types to keep, by machine name in AWS; empty: all get the configured type.</summary>
    public static async Task<IReadOnlyDictionary<string, string>> KeptAsync(Settings settings, Questions questions, ICensus census)
    {
        var none = ImmutableDictionary<string, string>.Empty;
        var all = await questions.TryAsync("which machines this stack has", () => IdsAsync(settings, questions));
        var alike = await questions.TryAsync(
            $"which of them are {settings.InstanceType}", () => IdsAsync(settings, questions, settings.InstanceType));
        if (all.OrEmpty().Length < 2 || all.OrEmpty().Length == alike.OrEmpty().Length)
        {
            return none;
        }

        var machines = await questions.AskAsync("the details of the machines", () => Task.WhenAll(all.Select(id =>
            Aws.Ec2.GetInstance.InvokeAsync(new Aws.Ec2.GetInstanceArgs { InstanceId = id }, questions.Options)))) ?? [];
        questions.ThrowFailures();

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

        questions.Warn($"instanceType '{settings.InstanceType}': {string.Join(", ", wrong)}, and this change stops the machines one by one:"
            + " they keep their types in this run. Run `pulumi up` again once all nodes are healthy");
        return machines.ToDictionary(NameOf, m => m.InstanceType);
    }

    /// <summary>Refuses a type on which no node can run. A cluster that already has it gets a warning, and can still be changed.</summary>
    public static async Task<IEnumerable<string>> CheckAsync(Settings settings, Found found, Questions questions)
    {
        if (MachineSize.Problem(settings) is not { } problem)
        {
            return [];
        }

        var isChange = await questions.TryAsync("the types of the machines", async () =>
            await IdsAsync(settings, questions) is [_, ..] && await IdsAsync(settings, questions, settings.InstanceType) is []);
        if (found.Volumes.Count == 0 || isChange)
        {
            return [problem];
        }

        questions.Warn(problem);
        return [];
    }

    private static string NameOf(Aws.Ec2.GetInstanceResult machine) => machine.Tags.GetValueOrDefault("Name", machine.Id);

    /// <param name="type">Null: any type.</param>
    private static Task<ImmutableArray<string>> IdsAsync(Settings settings, Questions questions, string? type = null) =>
        questions.MachinesAsync(settings, ["pending", "running", "stopping", "stopped"], type is null ? [] : [("instance-type", type)]);
}
