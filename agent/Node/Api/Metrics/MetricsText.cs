using System.Globalization;
using System.Text;
using MySqlHa.Model;
using Labels = (string Label, string Value)[];

namespace MySqlHa.Api;

/// <summary>
/// Writes Prometheus' text format 0.0.4: HELP and TYPE once per family, then its samples. Names of metrics and labels have to be valid;
/// help texts and label values are escaped.
/// </summary>
internal sealed class MetricsText
{
    private readonly StringBuilder _text = new();

    /// <summary>Writes a value that can go up and down; null: unknown, so nothing is written.</summary>
    public void Gauge(string name, string help, double? value)
    {
        if (value is not null)
        {
            Family(name, "gauge", help, [([], value)]);
        }
    }

    /// <summary>Writes 1 or 0.</summary>
    public void Flag(string name, string help, bool holds) => Gauge(name, help, holds ? 1 : 0);

    public void Gauges(
        string name, string help, IEnumerable<(Labels Labels, double? Value)> samples) =>
        Family(name, "gauge", help, samples);

    public void Counters(
        string name, string help, IEnumerable<(Labels Labels, double? Value)> samples) =>
        Family(name, "counter", help, samples);

    /// <summary>Writes times in seconds: cumulative buckets, then sum and count, as the format requires.</summary>
    public void Histograms(
        string name, string help, IEnumerable<(Labels Labels, TimeHistogram Times)> samples)
    {
        Head(name, "histogram", help);
        foreach (var (labels, times) in samples)
        {
            var below = 0L;
            for (var i = 0; i < times.Counts.Length; i++)
            {
                below += times.Counts[i];
                var isLast = i >= TimeHistogram.Bounds.Length;
                var bound = isLast ? "+Inf" : Number(TimeHistogram.Bounds[i] / 1000.0);
                Sample(name + "_bucket", [.. labels, ("le", bound)], below);
            }

            Sample(name + "_sum", labels, times.SumMilliseconds / 1000.0);
            Sample(name + "_count", labels, below);
        }
    }

    public override string ToString() => _text.ToString();

    private void Family(
        string name, string type, string help, IEnumerable<(Labels Labels, double? Value)> samples)
    {
        var known = samples.Where(s => s.Value is not null).ToList();
        if (known.Count == 0)
        {
            return;
        }

        Head(name, type, help);
        foreach (var (labels, value) in known)
        {
            Sample(name, labels, value!.Value);
        }
    }

    private void Head(string name, string type, string help)
    {
        var escaped = Escaped(help, quotes: false);
        _ = _text.Append(CultureInfo.InvariantCulture, $"# HELP {name} {escaped}\n");
        _ = _text.Append(CultureInfo.InvariantCulture, $"# TYPE {name} {type}\n");
    }

    private void Sample(string name, Labels labels, double value)
    {
        _ = _text.Append(name);
        if (labels.Length > 0)
        {
            var pairs = labels.Select(l => $"{l.Label}=\"{Escaped(l.Value, quotes: true)}\"");
            _ = _text.Append('{').AppendJoin(',', pairs).Append('}');
        }

        _ = _text.Append(' ').Append(Number(value)).Append('\n');
    }

    private static string Number(double value) => value switch
    {
        double.PositiveInfinity => "+Inf",
        double.NegativeInfinity => "-Inf",
        _ => value.ToString("R", CultureInfo.InvariantCulture),
    };

    private static string Escaped(string text, bool quotes)
    {
        var escaped = text
            .Replace("\\", "\\\\", StringComparison.Ordinal)
            .Replace("\n", "\\n", StringComparison.Ordinal);
        return quotes ? escaped.Replace("\"", "\\\"", StringComparison.Ordinal) : escaped;
    }
}
