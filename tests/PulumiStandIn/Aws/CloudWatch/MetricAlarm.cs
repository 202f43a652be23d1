namespace Pulumi.Aws.CloudWatch;

/// <summary>An alarm on one metric.</summary>
public class MetricAlarm(string name, MetricAlarmArgs args, CustomResourceOptions? options = null)
    : CustomResource("aws:cloudwatch/metricAlarm:MetricAlarm", name, args, options);

public sealed class MetricAlarmArgs : ResourceArgs
{
    [Input("name")]
    public Input<string>? Name { get; set; }

    [Input("alarmDescription")]
    public Input<string>? AlarmDescription { get; set; }

    [Input("namespace")]
    public Input<string>? Namespace { get; set; }

    [Input("metricName")]
    public Input<string>? MetricName { get; set; }

    [Input("dimensions")]
    public InputMap<string>? Dimensions { get; set; }

    [Input("statistic")]
    public Input<string>? Statistic { get; set; }

    [Input("period")]
    public Input<int>? Period { get; set; }

    [Input("evaluationPeriods")]
    public Input<int>? EvaluationPeriods { get; set; }

    [Input("comparisonOperator")]
    public Input<string>? ComparisonOperator { get; set; }

    [Input("threshold")]
    public Input<double>? Threshold { get; set; }

    [Input("treatMissingData")]
    public Input<string>? TreatMissingData { get; set; }

    [Input("alarmActions")]
    public InputList<string>? AlarmActions { get; set; }

    [Input("okActions")]
    public InputList<string>? OkActions { get; set; }

    [Input("tags")]
    public InputMap<string>? Tags { get; set; }
}
