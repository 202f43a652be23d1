using System.Collections.Immutable;
using System.Text.Json.Nodes;
using MySqlHa.Tests.Infra.Stacks;

namespace MySqlHa.Tests.Infra.DayTwo.Model;

/// <summary>Models the functions with which a Pulumi program looks up AWS resources.</summary>
internal static class Lookups
{
    private static readonly FakeTeam Team = new();

    public static object Answer(Cloud cloud, string token, ImmutableDictionary<string, object> arguments)
    {
        var found = ImmutableDictionary<string, object>.Empty.Add("id", "found");
        if ((OwnRoutes(cloud, token, arguments) ?? Team.Answer(token, arguments)) is { } answer)
        {
            return answer;
        }

        switch (token)
        {
            case "aws:ssm/getParameter:getParameter":
                return found.Add("insecureValue", "ami-0123456789abcdef0").Add("value", "ami-0123456789abcdef0");
            case "aws:ebs/getEbsVolumes:getEbsVolumes":
                return found.Add("ids", Ids(cloud, Types.Volume, arguments));
            case "aws:ebs/getVolume:getVolume":
                return Described(cloud.State.Parts[(string)Ids(cloud, Types.Volume, arguments).Single()])
                    .Add("kmsKeyId", "arn:aws:kms:own");
            case "aws:ec2/getSubnets:getSubnets":
                return found.Add("ids", Ids(cloud, Types.Subnet, arguments));
            case "aws:ec2/getSecurityGroups:getSecurityGroups":
                return found.Add("ids", Ids(cloud, Types.SecurityGroup, arguments));
            case "aws:ec2/getInstances:getInstances":
                var states = ((ImmutableArray<object>)arguments["instanceStateNames"]).Cast<string>().ToList();
                return found.Add("ids", Ids(cloud, Types.Instance, arguments)
                    .Where(id => states.Contains(cloud.State.Hosts[(string)id].Runs ? "running" : "stopped")).ToImmutableArray());
            case "aws:ec2/getInstance:getInstance":
                var machine = (string)arguments["instanceId"];
                return Described(cloud.State.Parts[machine])
                    .SetItem("instanceState", cloud.State.Hosts[machine].Runs ? "running" : "stopped")
                    .SetItem("publicIp", Effects.PublicIp(cloud.State, machine) ?? "");
            case "aws:ec2/getSubnet:getSubnet":
                return Described(cloud.State.Parts[(string)arguments["id"]]);
            case "aws:ec2/getInstanceTypeOfferings:getInstanceTypeOfferings":
                return found.Add("locations", Zones(arguments));
            case "aws:ec2/getInstanceType:getInstanceType":
                return found.Add("defaultVcpus", 2.0);
            case "aws:ec2/getEips:getEips":
                return found.Add("allocationIds", Ids(cloud, Types.Address, arguments));
            case "aws:lb/getLbs:getLbs":
                return found.Add("arns", Ids(cloud, Types.Balancer, arguments));
            case "aws:lb/getLoadBalancer:getLoadBalancer":
                return Described(cloud.State.Parts[(string)arguments["arn"]]);
            case "aws:servicequotas/getServiceQuota:getServiceQuota":
                return found.Add("value", 1000.0);
            default:
                throw new NotSupportedException($"the model has no answer to {token}");
        }
    }

    /// <summary>Null: the question is not about a route table of the stack.</summary>
    private static ImmutableDictionary<string, object>? OwnRoutes(Cloud cloud, string token, ImmutableDictionary<string, object> arguments)
    {
        var empty = ImmutableDictionary<string, object>.Empty;
        if (token == "aws:ec2/getRouteTables:getRouteTables" && Filters(arguments).Any(f => f.Name == "tag:mysqlha:stack"))
        {
            return empty.Add("ids", Ids(cloud, Types.RouteTable, arguments));
        }

        if (arguments.GetValueOrDefault("routeTableId") is not string id || !cloud.State.Parts.TryGetValue(id, out var table))
        {
            return null;
        }

        var routes = cloud.Of(Types.Route).Where(route => route.Text("routeTableId") == id)
            .Select(object (route) => empty.Add("cidrBlock", route.Text("destinationCidrBlock")!));
        return Described(table).SetItem("routes", routes.ToImmutableArray());
    }

    private static ImmutableArray<object> Zones(ImmutableDictionary<string, object> arguments)
    {
        var type = Filters(arguments).Single(f => f.Name == "instance-type").Values.Single();
        return type == Refusals.NoSuchType ? [] : ["eu-central-1a", "eu-central-1b", "eu-central-1c", "eu-central-1d"];
    }

    private static IEnumerable<(string Name, List<string> Values)> Filters(ImmutableDictionary<string, object> arguments) =>
        (arguments.GetValueOrDefault("filters") is ImmutableArray<object> list ? list : []).Cast<ImmutableDictionary<string, object>>()
            .Select(f => ((string)f["name"], ((ImmutableArray<object>)f["values"]).Cast<string>().ToList()));

    private static ImmutableArray<object> Ids(Cloud cloud, string type, ImmutableDictionary<string, object> arguments)
    {
        var tags = arguments.GetValueOrDefault("tags") as ImmutableDictionary<string, object> ?? ImmutableDictionary<string, object>.Empty;
        static string? Tag(Part part, string name) => (string?)part.Inputs["tags"]?[name];
        bool Passes(Part part, string filter, List<string> values) => filter switch
        {
            "status" => values.Contains(cloud.Of(Types.Attachment).Any(a => a.Text("volumeId") == part.Id) ? "in-use" : "available"),
            "volume-id" or "subnet-id" => values.Contains(part.Id),
            "iam-instance-profile.arn" => part.Text("iamInstanceProfile") is not null,
            "ip-permission.from-port" => part.Inputs["ingress"]?.AsArray().Any(rule => values.Contains($"{rule!["fromPort"]}")) == true,
            "instance-type" => values.Contains(part.Text("instanceType")!),
            _ when filter.StartsWith("tag:", StringComparison.Ordinal) => values.Contains(Tag(part, filter[4..])!),
            _ => throw new NotSupportedException($"the model has no filter {filter}"),
        };
        return cloud.HidesResources ? [] :
        [
            .. cloud.Of(type).Where(part => tags.All(t => Tag(part, t.Key) == (string)t.Value))
                .Where(part => Filters(arguments).All(f => Passes(part, f.Name, f.Values)))
                .Select(object (part) => part.Id).Order(),
        ];
    }

    private static ImmutableDictionary<string, object> Described(Part part) => Plain(part.Inputs).Add("id", part.Id);

    private static ImmutableDictionary<string, object> Plain(JsonObject map) =>
        map.Where(p => p.Value is not null).ToImmutableDictionary(p => p.Key, p => Plain(p.Value!));

    private static object Plain(JsonNode node) => node switch
    {
        JsonObject map => Plain(map),
        JsonArray list => list.Select(item => Plain(item!)).ToImmutableArray(),
        JsonValue value when value.TryGetValue<string>(out var text) => text,
        JsonValue value when value.TryGetValue<bool>(out var flag) => flag,
        _ => node.GetValue<double>(),
    };
}
