using MySqlHa.Infra.Plan;
using MySqlHa.Infra.Survey;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

[Collection(PulumiCollection.Name)]
public sealed class AwsSurveyTests
{
    private const string Volumes = "aws:ebs/getEbsVolumes:getEbsVolumes";
    private const string Subnets = "aws:ec2/getSubnets:getSubnets";
    private const string Image = "aws:ssm/getParameter:getParameter";

    [Fact]
    public async Task Failed_required_lookups_abort_the_run_with_one_line_per_cause()
    {
        var aws = new FakeAws { Refuses = new Dictionary<string, string> { [Volumes] = "no", [Subnets] = "no", [Image] = "not found" } };
        var error = await StackRun.RefusedAsync(new Dictionary<string, string>(), aws);
        Assert.Equal(
            [
                "AWS does not report the image of Ubuntu 26.04, so nothing was changed: not found",
                "AWS does not report this stack's data volumes and this stack's subnets, so nothing was changed: no",
            ],
            error.Split('\n').Order());
    }

    [Theory]
    [InlineData("invocation of a:b/c:c returned an error: invoking a:b/c:c: 1 error occurred:\n\t* reading X: none\n\n", "reading X: none")]
    [InlineData("Status(StatusCode=\"Unknown\", Detail=\"invocation of a:b/c:c returned an error: reading X: none\")", "reading X: none")]
    [InlineData("Status(StatusCode=\"Unavailable\", Detail=\"no provider\")", "no provider")]
    [InlineData("Invoke of 'a:b/c:c' failed: wrong (name)", "Invoke of 'a:b/c:c' failed: wrong (name)")]
    public void The_AWS_error_is_extracted_from_the_message(string message, string error) =>
        Assert.Equal(error, AwsQueries.Reason(message));

    [Fact]
    public async Task With_two_volumes_of_one_name_the_attached_one_is_used_and_the_other_causes_a_warning()
    {
        var made = FakeAws.VolumesOf(Good.Plan());
        var left = made[1] with { Id = "vol-0", Gb = 900 };
        var survey = await StackRun.SurveyAsync(Good.Settings(), new FakeAws { Volumes = [left, .. made], InUse = ["vol-2"] });
        Assert.Equal(
            "there are 2 volumes mysql.production-node2-data: vol-0, vol-2. vol-2 is in use; the others were left by a run"
            + " that was killed, or kept by a stack of the first release. Check them, and delete those without data in AWS:"
            + " they cost money",
            Assert.Single(survey.Warnings));
    }

    [Fact]
    public async Task Default_zones_are_the_first_that_offer_the_type_and_do_not_change_later()
    {
        var aws = new FakeAws { Zones = ["eu-central-1d", "eu-central-1-ham-1a", "eu-central-1a", "eu-central-1e", "eu-central-1b"] };
        var first = (await StackRun.SurveyAsync(Good.Settings(), aws)).Plan;
        Assert.Equal(["eu-central-1a", "eu-central-1b", "eu-central-1d"], first.Nodes.Select(node => node.Zone));

        // Later, more zones offer the instance type; the existing nodes and subnets stay.
        var later = new FakeAws { Volumes = FakeAws.VolumesOf(first), Subnets = first.Subnets, Zones = [.. aws.Zones, "eu-central-1c"] };
        Assert.Equal(first.Nodes, (await StackRun.SurveyAsync(Good.Settings(), later)).Plan.Nodes);
        Assert.Equal(first.Subnets, (await StackRun.SurveyAsync(Good.Settings(), later)).Plan.Subnets);
    }

    [Fact]
    public async Task An_instance_type_that_a_required_zone_does_not_offer_is_refused()
    {
        async Task<string> ErrorAsync(FakeAws aws, params (string Key, string Value)[] settings) =>
            (await StackRun.RefusedAsync(settings.ToDictionary(s => s.Key, s => s.Value), aws)).Split("\n  ")[1];

        Assert.Equal(
            "instanceType 'm7g.large': eu-central-1 has no such type: use a type that it offers, like m7g.large",
            await ErrorAsync(new FakeAws { Zones = [] }));
        FakeAws two = new() { Zones = ["eu-central-1a", "eu-central-1c"] };
        Assert.Equal(
            "aws:region 'eu-central-1': it has m7g.large only in eu-central-1a and eu-central-1c, and without a third zone the loss of "
            + "one can cost the majority: use another region or instanceType, or set nodes to 1",
            await ErrorAsync(two));
        Assert.Equal(
            "instanceType 'm7g.large': eu-central-1b lacks it, and node2 would be there; eu-central-1a, eu-central-1c have it: use "
            + "another type or other zones",
            await ErrorAsync(two, ("zones", """["eu-central-1a","eu-central-1b","eu-central-1c"]""")));
        Assert.Equal("eu-central-1a", Assert.Single((await StackRun.SurveyAsync(Good.Settings(("nodes", "1")), two)).Plan.Nodes).Zone);
    }

    [Fact]
    public async Task Address_and_processor_quotas_are_checked_before_anything_is_created()
    {
        var aws = new FakeAws
        {
            Addresses = (0, 3), Quotas = new Dictionary<string, double> { ["L-0263D0A3"] = 5, ["L-1216C47A"] = 5 },
        };
        Assert.Equal(
            [
                "nodes '3': each machine has an Elastic IP address, and this account may have 5 in eu-central-1, of which others have 3: "
                + "ask AWS to raise the quota 'EC2-VPC Elastic IPs' first (Service Quotas, EC2); or set owner, if this stack was renamed",
                "nodes '3': with m7g.large that is 6 processors, and this account may run 5 in eu-central-1: ask AWS to raise the quota "
                + "'Running On-Demand Standard instances' first (Service Quotas, EC2), or choose a smaller instanceType",
            ],
            (await StackRun.RefusedAsync(new Dictionary<string, string>(), aws)).Split("\n  ")[1..]);

        // Existing resources are not counted again.
        var existing = new FakeAws
        {
            Volumes = FakeAws.VolumesOf(Good.Plan()), Subnets = Good.Plan().Subnets, Addresses = (3, 2), Quotas = aws.Quotas,
        };
        Assert.Empty((await StackRun.SurveyAsync(Good.Settings(), existing)).Warnings);
    }

    [Fact]
    public async Task A_denied_optional_lookup_is_a_warning_and_the_run_continues()
    {
        string[] optional =
        [
            "aws:ec2/getInstanceTypeOfferings:getInstanceTypeOfferings", "aws:ec2/getInstanceType:getInstanceType",
            "aws:servicequotas/getServiceQuota:getServiceQuota",
        ];
        var survey = await StackRun.SurveyAsync(
            Good.Settings(), new FakeAws { Refuses = optional.ToDictionary(token => token, _ => "AccessDeniedException: not authorized") });
        Assert.Equal(3, survey.Plan.Nodes.Count);
        Assert.Equal(
            ["how many addresses this account may have", "how many processors this account may have", "which zones have m7g.large"],
            survey.Warnings.Select(warning => warning.Split("AWS does not report ")[1].Split(", so this is not checked")[0]).Order());
        Assert.All(survey.Warnings, w => Assert.EndsWith(": AccessDeniedException: not authorized", w, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_renamed_stack_finds_its_resources_by_its_former_name_and_keeps_that_name()
    {
        const string Former = "shop/mysql-ha-stack/old";
        ExistingVolume[] made =
        [
            .. FakeAws.VolumesOf(Good.Plan(("dataGb", "500")))
                .Select(v => v with { Tags = new Dictionary<string, string>(v.Tags.ToDictionary()) { ["mysqlha:stack"] = Former } }),
        ];
        var settings = new Dictionary<string, string> { ["owner"] = Former };
        Assert.Contains(
            "mysql.production-node1-data (vol-1) has 500 GiB", await StackRun.RefusedAsync(settings, new FakeAws { Volumes = made }),
            StringComparison.Ordinal);
        settings["dataGb"] = "500";
        var run = await StackRun.OfAsync(settings, volumes: made);
        Assert.All(run.Of("aws:ebs/volume:Volume"), volume => Assert.Equal(Former, volume.Map("tags")["mysqlha:stack"]));
        Assert.Contains(
            $"owner '{Former}': no data volume in AWS has this name",
            Assert.Single((await StackRun.SurveyAsync(Good.Settings(("owner", Former)), new FakeAws())).Warnings),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Another_organisations_stack_of_the_same_name_is_ignored()
    {
        var plan = Good.Plan(("dataGb", "500"), ("clientUser", "theirs"));
        ExistingVolume[] Of(string stack) =>
        [
            .. FakeAws.VolumesOf(plan)
                .Select(v => v with { Tags = new Dictionary<string, string>(v.Tags.ToDictionary()) { ["mysqlha:stack"] = stack } }),
        ];
        Assert.Empty((await StackRun.SurveyAsync(Good.Settings(), new FakeAws { Volumes = Of("else/mysql-ha-stack/dev") })).Warnings);
        // The first release tagged volumes with the short name only. They count as this stack's until it has fully tagged ones.
        ExistingVolume[] both = [.. Of("dev"), .. FakeAws.VolumesOf(Good.Plan()).Select(v => v with { Id = $"{v.Id}-own" })];
        Assert.Empty((await StackRun.SurveyAsync(Good.Settings(), new FakeAws { Volumes = both })).Warnings);
    }
}
