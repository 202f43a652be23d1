using MySqlHa.Model;

namespace MySqlHa.Tables;

/// <summary>The result for one object.</summary>
public sealed record Verdict(SchemaObject Object)
{
    /// <summary>Null: no difference was found.</summary>
    public DifferenceView? Difference { get; init; }

    /// <summary>Why it was not compared completely; null: it was.</summary>
    public string? Skipped { get; init; }

    public bool HasNoKey { get; init; }

    public string? WhyNotCompared =>
        Skipped is null ? null : PlainText.OneLine($"{Object} was not compared: {Skipped}");

    /// <summary>Only one of the servers has the object.</summary>
    public bool IsUnpaired { get; init; }

    /// <summary>Null: no difference was found. Only a whole schema that one server lacks needs a clone.</summary>
    public DataDefect? Defect
    {
        get
        {
            if (Difference is null)
            {
                return null;
            }

            var sentence = PlainText.OneLine($"{Object} {Difference.What}");
            return Object.Kind == "schema" && IsUnpaired
                ? new DataDefect(sentence) { Differs = true, NeedsClone = true }
                : DataDefect.OfTable(Object.FullName(), sentence);
        }
    }
}
