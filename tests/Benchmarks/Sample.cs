using System.Globalization;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>The sorted values of one measurement over all runs.</summary>
internal sealed class Sample(IEnumerable<double> values)
{
    public IReadOnlyList<double> Sorted { get; } = [.. values.Order()];

    public bool Empty => Sorted.Count == 0;

    /// <summary>For an even count, the mean of the two middle values. Throws if the sample is empty.</summary>
    public double Median => (Sorted[(Sorted.Count - 1) / 2] + Sorted[Sorted.Count / 2]) / 2;

    /// <summary>The median, with the range if there are several values: <c>0.48 (0.45–0.52)</c>. A dash if there are none.</summary>
    public override string ToString() =>
        Empty ? "–" : Sorted.Count == 1 ? Text(Median) : $"{Text(Median)} ({Text(Sorted[0])}–{Text(Sorted[^1])})";

    /// <summary>Formats with three digits, or as a whole number from 100 up.</summary>
    public static string Text(double value) => value.ToString(
        value switch { 0 => "0", < 1 => "0.000", < 10 => "0.00", < 100 => "0.0", _ => "0" },
        CultureInfo.InvariantCulture);
}
