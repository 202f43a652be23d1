using System.Text.RegularExpressions;
using MySqlHa.Api;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>Names, types and labels of metrics.</summary>
internal static partial class MetricFacts
{
    public static IEnumerable<string> Of(Release release)
    {
        var text = Metrics.Of(SampleView.Of(release), TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1));
        var types = Type().Matches(text).Select(m => Facts.Of(m.Groups[1].Value, m.Groups[2].Value));
        var labels = Sample().Matches(text).SelectMany(
            m => Label().Matches(m.Groups[2].Value).Select(l => Facts.Of($"{m.Groups[1].Value}, label {l.Groups[1].Value}", "there")));
        return types.Concat(labels).Distinct();
    }

    [GeneratedRegex("(?m)^# TYPE (\\S+) (\\S+)$")]
    private static partial Regex Type();

    [GeneratedRegex("(?m)^([a-z_]+)\\{(.*)\\} ")]
    private static partial Regex Sample();

    [GeneratedRegex("([a-z_]+)=\"")]
    private static partial Regex Label();
}
