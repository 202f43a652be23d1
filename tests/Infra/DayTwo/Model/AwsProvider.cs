using System.Text.Json.Nodes;
using MySqlHa.Infra.Plan;
using MySqlHa.Machines.Engine;

namespace MySqlHa.Tests.Infra.DayTwo.Model;

/// <summary>Models the AWS provider: which changes are made in place, in which steps, and which outputs result.</summary>
internal sealed class AwsProvider(Cloud cloud, string type) : IProvider
{
    // Inputs that are updated in place. For other types, the engine's own table lists the inputs that force a replacement.
    private static readonly Dictionary<string, string[]> Changeable = new()
    {
        [Types.Volume] = ["size", "type", "iops", "throughput", "tags", "finalSnapshot"],
        [Types.Instance] =
        [
            "tags", "vpcSecurityGroupIds", "metadataOptions", "disableApiTermination", "monitoring", "iamInstanceProfile", "ebsOptimized",
            "userData", "rootBlockDevice", "creditSpecification", "maintenanceOptions",
        ],
        [Types.Attachment] = ["stopInstanceBeforeDetaching", "skipDestroy", "forceDetach"],
        [Types.Address] = ["instance", "tags"],
        [Types.AddressAssociation] = [],
        [Types.InstanceState] = ["state", "force"],
        [Types.Bucket] = ["tags"],
        [Types.Versioning] = ["versioningConfiguration"],
        [Types.Encryption] = ["rules"],
        [Types.AccessBlock] = ["blockPublicAcls", "blockPublicPolicy", "ignorePublicAcls", "restrictPublicBuckets"],
        [Types.BucketPolicy] = ["policy"],
        [Types.LifeCycle] = ["rules"],
        [Types.ObjectLock] = ["rule"],
        [Types.Role] = ["tags", "description", "assumeRolePolicy"],
        [Types.RolePolicy] = ["policy"],
        [Types.Profile] = ["tags", "role"],
        [Types.Secret] = ["tags", "description"],
        [Types.SecretVersion] = [],
        [Types.Topic] = ["tags"],
        [Types.Subscription] = [],
        [Types.Alarm] = ["tags", "alarmActions", "okActions", "metricName", "statistic", "comparisonOperator"],
    };

    private static readonly string[] NeedAStop = ["instanceType", "userData", "ebsOptimized"];

    public bool MustReplace(string input, ResourceState old, JsonObject inputs) => (type, input) switch
    {
        (Types.Instance, "instanceType") =>
            ArchitectureOf(old.Inputs) != ArchitectureOf(inputs) || old.Inputs[input] is null || inputs[input] is null,
        _ when Changeable.TryGetValue(type, out var inPlace) => !inPlace.Contains(input),
        _ => new RecordedProvider(type).MustReplace(input, old, inputs),
    };

    public Task<(string Id, JsonObject Outputs)> CreateAsync(
        string name, JsonObject inputs, StateFile state, CancellationToken cancellation) =>
        cloud.DoAsync("create", type, name, () =>
        {
            var id = type == Types.KeyPair && (string?)inputs["keyName"] is { } given ? given : cloud.NewId(Prefix);
            var part = new Part(id, type, name, inputs.DeepClone().AsObject());
            Refusals.CheckCreation(cloud.State, part);
            if (cloud.IsOnFreePlan)
            {
                Refusals.CheckFreePlan(part);
            }

            cloud.Change(now => Effects.Created(now with { Parts = now.Parts.SetItem(id, part) }, part));
            return (Id: id, Outputs: Outputs(id));
        }, made => new UnfinishedException("InternalError: it was made, and then something failed", made.Id, made.Outputs));

    public Task<JsonObject> UpdateAsync(ResourceState old, JsonObject inputs, CancellationToken cancellation) =>
        cloud.DoAsync("update", type, old.Name, () =>
        {
            var part = cloud.State.Parts[old.Id];
            var wanted = part with { Inputs = inputs.DeepClone().AsObject() };
            var changed = inputs.Select(p => p.Key).Union(part.Inputs.Select(p => p.Key))
                .Where(key => !JsonNode.DeepEquals(inputs[key], part.Inputs[key])).ToList();
            Refusals.CheckChange(cloud.State, part, wanted);
            var stops = type == Types.Instance && changed.Any(NeedAStop.Contains) && cloud.State.Hosts[old.Id].Runs;
            if (stops)
            {
                cloud.Change(now => Effects.Stopped(now, old.Id));
            }

            if (type == Types.Instance && Refusals.TypeError(wanted) is { } refused)
            {
                // The instance stays stopped and keeps its old type.
                throw new UnfinishedException(refused, old.Id, Outputs(old.Id));
            }

            cloud.Change(now => Effects.Changed(now with { Parts = now.Parts.SetItem(old.Id, wanted) }, wanted));
            if (stops)
            {
                cloud.Change(now => Effects.Started(now, old.Id));
            }

            return Outputs(old.Id);
        }, outputs => new UnfinishedException("InternalError: it was changed, and then something failed", old.Id, outputs));

    public Task DeleteAsync(ResourceState old, CancellationToken cancellation) =>
        cloud.DoAsync("delete", type, old.Name, () =>
        {
            if (cloud.State.Parts.GetValueOrDefault(old.Id) is { } part)
            {
                Refusals.CheckDeletion(cloud.State, part);
                cloud.Change(now => Effects.Deleted(now, part));
            }

            return true;
        });

    public Task<ResourceState?> ReadAsync(ResourceState old)
    {
        if (cloud.State.Parts.GetValueOrDefault(old.Id) is not { } part)
        {
            return Task.FromResult<ResourceState?>(null);
        }

        var inputs = new JsonObject(old.Inputs.Select(p => KeyValuePair.Create(p.Key, part.Inputs[p.Key]?.DeepClone())));
        if (type == Types.InstanceState)
        {
            inputs["state"] = cloud.State.Hosts[part.Text("instanceId")!].Runs ? "running" : "stopped";
        }

        return Task.FromResult<ResourceState?>(old with { Inputs = inputs, Outputs = Outputs(old.Id) });
    }

    public JsonObject Foreseen(ResourceState old) => old.Outputs;

    private string Prefix => type switch
    {
        Types.Volume => "vol-",
        Types.Instance => "i-",
        Types.Address => "eipalloc-",
        Types.KeyPair => "key-",
        _ => $"{type.Split(':')[^1].ToLowerInvariant()}-",
    };

    private static Architecture? ArchitectureOf(JsonObject inputs) =>
        InstanceTypeName.ArchitectureOf((string?)inputs["instanceType"] ?? "");

    private JsonObject Outputs(string id)
    {
        var outputs = new JsonObject { ["arn"] = id };
        switch (type)
        {
            case Types.Instance:
                outputs["publicIp"] = Effects.PublicIp(cloud.State, id);
                outputs["instanceState"] = cloud.State.Hosts[id].Runs ? "running" : "stopped";
                outputs["primaryNetworkInterfaceId"] = $"eni-{id}";
                break;
            case Types.Role or Types.Profile:
                outputs["name"] = id;
                break;
            case Types.KeyPair:
                outputs["keyName"] = id;
                break;
            case Types.Balancer:
                outputs["dnsName"] = $"{id}.elb.example";
                break;
            case Types.Address:
                outputs["publicIp"] = Effects.Allocated(id);
                outputs["allocationId"] = id;
                break;
            default:
                break;
        }

        return outputs;
    }
}
