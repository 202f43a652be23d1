using System.Collections.Immutable;

namespace Pulumi.Aws.Ec2;

/// <summary>Finds security groups; there may be none.</summary>
public static class GetSecurityGroups
{
    public static Task<GetSecurityGroupsResult> InvokeAsync(GetSecurityGroupsArgs? args = null, InvokeOptions? options = null) =>
        Deployment.Instance.InvokeAsync<GetSecurityGroupsResult>(
            "aws:ec2/getSecurityGroups:getSecurityGroups", args ?? new GetSecurityGroupsArgs(), options);
}

public sealed class GetSecurityGroupsArgs : InvokeArgs
{
    [Input("filters")]
    private List<Inputs.GetSecurityGroupsFilterArgs>? _filters;

    public List<Inputs.GetSecurityGroupsFilterArgs> Filters
    {
        get => _filters ??= [];
        set => _filters = value;
    }
}

[OutputType]
public sealed class GetSecurityGroupsResult
{
    public readonly ImmutableArray<string> Ids;

    [OutputConstructor]
    private GetSecurityGroupsResult(ImmutableArray<string> ids) => Ids = ids;
}
