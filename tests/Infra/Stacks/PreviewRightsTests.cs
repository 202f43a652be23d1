using System.Text.Json;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>
/// The preview role in docs/aws/ci.md permits every read that a preview makes: the program's look-ups, and the refresh of all
/// resources of the stack.
/// </summary>
[Collection(PulumiCollection.Name)]
public sealed class PreviewRightsTests
{
    // Maps a Pulumi token to the action with which the AWS provider reads it.
    private static readonly Dictionary<string, string> Rights = new()
    {
        ["aws:ssm/getParameter:getParameter"] = "ssm:GetParameter",
        ["aws:ebs/getEbsVolumes:getEbsVolumes"] = "ec2:DescribeVolumes",
        ["aws:ebs/getVolume:getVolume"] = "ec2:DescribeVolumes",
        ["aws:ec2/getSubnets:getSubnets"] = "ec2:DescribeSubnets",
        ["aws:ec2/getSubnet:getSubnet"] = "ec2:DescribeSubnets",
        ["aws:ec2/getInstanceTypeOfferings:getInstanceTypeOfferings"] = "ec2:DescribeInstanceTypeOfferings",
        ["aws:ec2/getInstanceType:getInstanceType"] = "ec2:DescribeInstanceTypes",
        ["aws:ec2/getSecurityGroups:getSecurityGroups"] = "ec2:DescribeSecurityGroups",
        ["aws:ec2/getEips:getEips"] = "ec2:DescribeAddresses",
        ["aws:ec2/getInstances:getInstances"] = "ec2:DescribeInstances",
        ["aws:ec2/getInstance:getInstance"] = "ec2:DescribeInstances",
        ["aws:servicequotas/getServiceQuota:getServiceQuota"] = "servicequotas:GetAWSDefaultServiceQuota",
        ["aws:ec2/vpc:Vpc"] = "ec2:DescribeVpcs",
        ["aws:ec2/subnet:Subnet"] = "ec2:DescribeSubnets",
        ["aws:ec2/internetGateway:InternetGateway"] = "ec2:DescribeInternetGateways",
        ["aws:ec2/route:Route"] = "ec2:DescribeRouteTables",
        ["aws:ec2/routeTable:RouteTable"] = "ec2:DescribeRouteTables",
        ["aws:ec2/routeTableAssociation:RouteTableAssociation"] = "ec2:DescribeRouteTables",
        ["aws:ec2/securityGroup:SecurityGroup"] = "ec2:DescribeSecurityGroups",
        ["aws:ec2/keyPair:KeyPair"] = "ec2:DescribeKeyPairs",
        ["aws:ec2/instance:Instance"] = "ec2:DescribeInstances",
        ["aws:ec2/eip:Eip"] = "ec2:DescribeAddresses",
        ["aws:ec2/eipAssociation:EipAssociation"] = "ec2:DescribeAddresses",
        ["aws:ec2transitgateway/instanceState:InstanceState"] = "ec2:DescribeInstanceStatus",
        ["aws:ebs/volume:Volume"] = "ec2:DescribeVolumes",
        ["aws:ec2/volumeAttachment:VolumeAttachment"] = "ec2:DescribeVolumes",
        ["aws:iam/getInstanceProfile:getInstanceProfile"] = "iam:GetInstanceProfile",
        ["aws:iam/instanceProfile:InstanceProfile"] = "iam:GetInstanceProfile",
        ["aws:iam/role:Role"] = "iam:GetRole",
        ["aws:iam/rolePolicy:RolePolicy"] = "iam:GetRolePolicy",
        ["aws:s3/bucket:Bucket"] = "s3:ListBucket",
        ["aws:s3/bucketVersioning:BucketVersioning"] = "s3:GetBucketVersioning",
        ["aws:s3/bucketServerSideEncryptionConfiguration:BucketServerSideEncryptionConfiguration"] = "s3:GetEncryptionConfiguration",
        ["aws:s3/bucketPublicAccessBlock:BucketPublicAccessBlock"] = "s3:GetBucketPublicAccessBlock",
        ["aws:s3/bucketPolicy:BucketPolicy"] = "s3:GetBucketPolicy",
        ["aws:s3/bucketLifecycleConfiguration:BucketLifecycleConfiguration"] = "s3:GetLifecycleConfiguration",
        ["aws:secretsmanager/secret:Secret"] = "secretsmanager:DescribeSecret",
        ["aws:secretsmanager/secretVersion:SecretVersion"] = "secretsmanager:GetSecretValue",
        ["aws:lb/getLbs:getLbs"] = "elasticloadbalancing:DescribeLoadBalancers",
        ["aws:lb/getLoadBalancer:getLoadBalancer"] = "elasticloadbalancing:DescribeLoadBalancers",
        ["aws:lb/loadBalancer:LoadBalancer"] = "elasticloadbalancing:DescribeLoadBalancers",
        ["aws:lb/targetGroup:TargetGroup"] = "elasticloadbalancing:DescribeTargetGroups",
        ["aws:lb/targetGroupAttachment:TargetGroupAttachment"] = "elasticloadbalancing:DescribeTargetHealth",
        ["aws:lb/listener:Listener"] = "elasticloadbalancing:DescribeListeners",
    };

    [Fact]
    public async Task The_preview_role_permits_every_read_of_a_preview_and_no_changes()
    {
        var allowed = Allowed();
        Assert.All(allowed, action => Assert.Matches(@"^\w+:(Describe|Get|List)\w+$", action));
        var run = await StackRun.OfAsync(
            new Dictionary<string, string> { ["loadBalancer"] = "internal", ["clientsFrom"] = """["10.9.0.0/16"]""" });
        var read = run.Calls.Select(call => call.Token).Concat(run.Resources.Select(resource => resource.Type)).Distinct()
            .Where(token => token.StartsWith("aws:", StringComparison.Ordinal)).ToList();
        Assert.Contains("aws:ec2/instance:Instance", read);
        Repository.None(
            from token in read
            where !Rights.TryGetValue(token, out var right) || !allowed.Contains(right)
            select $"{token}: add its read action to Rights, and allow that action in docs/start/preview/rights.json");
    }

    [Fact]
    public void The_preview_role_is_assumed_only_with_a_web_identity()
    {
        var statement = Assert.Single(StatementsOf("trust.json").EnumerateArray());
        Assert.Equal("sts:AssumeRoleWithWebIdentity", statement.GetProperty("Action").GetString());
    }

    internal static HashSet<string> Allowed()
    {
        return [.. StatementsOf("rights.json").EnumerateArray().Select(statement => statement.GetProperty("Action")).SelectMany(action =>
            action.ValueKind == JsonValueKind.Array ? action.EnumerateArray().Select(a => a.GetString()!) : [action.GetString()!])];
    }

    private static JsonElement StatementsOf(string file)
    {
        using var policy = JsonDocument.Parse(File.ReadAllText(Path.Combine(Repository.Root, "docs", "start", "preview", file)));
        return policy.RootElement.GetProperty("Statement").Clone();
    }
}
