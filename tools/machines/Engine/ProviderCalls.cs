using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using MySqlHa.Machines.Hosts;

namespace MySqlHa.Machines.Engine;

/// <summary>The provider functions that the program calls.</summary>
internal static class ProviderCalls
{
    private const string Volume = "aws:ebs/volume:Volume";

    public static ImmutableDictionary<string, object> Answer(string token, ImmutableDictionary<string, object> arguments, StateFile state)
    {
        switch (token)
        {
            case "aws:ssm/getParameter:getParameter":
                var name = (string)arguments["name"];
                // All images map to the shared machine root. The id is a hash of the name.
                var image = "ami-" + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)))[..17];
                return ImmutableDictionary<string, object>.Empty
                    .Add("id", name).Add("name", name).Add("value", image).Add("insecureValue", image).Add("type", "String");
            case "aws:index/getAvailabilityZones:getAvailabilityZones":
                return ImmutableDictionary<string, object>.Empty
                    .Add("id", "machines").Add("names", ImmutableArray.Create<object>("machines-a", "machines-b", "machines-c"));
            case "aws:ec2/getVpc:getVpc":
                // Every VPC id maps to this host's one network.
                return ImmutableDictionary<string, object>.Empty.Add("id", arguments["id"]).Add("cidrBlock", "10.0.0.0/8");
            case "aws:ebs/getEbsVolumes:getEbsVolumes":
                return Ids(state, Volume, arguments);
            case "aws:ec2/getSubnets:getSubnets":
                return Ids(state, "aws:ec2/subnet:Subnet", arguments);
            case "aws:ec2/getSecurityGroups:getSecurityGroups":
                return Ids(state, "aws:ec2/securityGroup:SecurityGroup", arguments);
            case "aws:ec2/getRouteTables:getRouteTables":
                // No table has an effect here.
                return Of("ids", []);
            case "aws:ec2/getInstances:getInstances" when Filters(arguments).ContainsKey("tag:Name"):
                return Ids(state, "aws:ec2/instance:Instance", arguments);
            case "aws:ec2/getInstances:getInstances":
                // A machine has no type here, so none is changed.
                return Of("ids", []);
            case "aws:ec2/getSubnet:getSubnet":
                var subnet = (string)arguments["id"];
                return Json.To(state.Resources.Single(r => r.Id == subnet).Inputs).Add("id", subnet);
            case "aws:ebs/getVolume:getVolume":
                var id = Filters(arguments)["volume-id"].Single();
                var volume = state.Resources.Single(r => r.Type == Volume && r.Id == id);
                return Json.To(volume.Inputs).Add("id", id);
            case "aws:ec2/getInstanceTypeOfferings:getInstanceTypeOfferings":
                return Of("locations", ["eu-central-1a", "eu-central-1b", "eu-central-1c"]);
            case "aws:ec2/getInstanceType:getInstanceType":
                return ImmutableDictionary<string, object>.Empty.Add("defaultVcpus", 2.0);
            case "aws:ec2/getEips:getEips":
                return Of("allocationIds", state.Resources.Where(r => r.Type == "aws:ec2/eip:Eip").Select(r => r.Id));
            case "aws:lb/getLbs:getLbs":
                // A load balancer that loses a zone is not replaced here.
                return Of("arns", []);
            case "aws:servicequotas/getServiceQuota:getServiceQuota":
                return ImmutableDictionary<string, object>.Empty.Add("value", 1000.0);
            default:
                throw new MachinesException($"the machines have no answer to {token}");
        }
    }

    /// <summary>Filters by id, port and tag only. Resources have no status here.</summary>
    private static ImmutableDictionary<string, object> Ids(StateFile state, string type, ImmutableDictionary<string, object> arguments)
    {
        bool Passes(ResourceState resource, string filter, IReadOnlyList<string> values) => filter switch
        {
            "volume-id" => values.Contains(resource.Id),
            "ip-permission.from-port" => resource.Inputs["ingress"]?.AsArray().Any(r => values.Contains($"{r!["fromPort"]}")) == true,
            _ when filter.StartsWith("tag:", StringComparison.Ordinal) => values.Contains((string?)resource.Inputs["tags"]?[filter[4..]]),
            _ => true,
        };
        var filters = Filters(arguments);
        return Of("ids", state.Resources.Where(r => r.Type == type && filters.All(f => Passes(r, f.Key, f.Value))).Select(r => r.Id));
    }

    private static ImmutableDictionary<string, object> Of(string name, IEnumerable<string> items) =>
        ImmutableDictionary<string, object>.Empty.Add("id", "machines").Add(name, items.Cast<object>().ToImmutableArray());

    private static Dictionary<string, IReadOnlyList<string>> Filters(ImmutableDictionary<string, object> arguments) =>
        ((ImmutableArray<object>)arguments["filters"]).Cast<ImmutableDictionary<string, object>>().ToDictionary(
            filter => (string)filter["name"],
            IReadOnlyList<string> (filter) => [.. ((ImmutableArray<object>)filter["values"]).Cast<string>()]);
}
