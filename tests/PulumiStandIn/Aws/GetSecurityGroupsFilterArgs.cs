namespace Pulumi.Aws.Ec2.Inputs;

/// <summary>A filter of EC2's <c>DescribeSecurityGroups</c>: what is looked at, and the values that will do.</summary>
public sealed class GetSecurityGroupsFilterArgs : InvokeArgs
{
    [Input("values", required: true)]
    private List<string>? _values;

    [Input("name", required: true)]
    public string Name { get; set; } = null!;

    public List<string> Values
    {
        get => _values ??= [];
        set => _values = value;
    }
}
