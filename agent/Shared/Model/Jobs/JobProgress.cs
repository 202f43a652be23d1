using System.Text.Json.Serialization;

namespace MySqlHa.Model;

/// <summary>How far long work has come. <see cref="JobWatch"/> judges it.</summary>
/// <param name="Phase">What is being done: "cloning".</param>
/// <param name="Counter">Rises while the phase advances, in any unit. Null: there is none, so being busy is the only sign.</param>
public sealed record JobProgress(string Phase, long? Counter = null)
{
    /// <summary>A thread of the job runs, or waits for a processor or a disk.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Busy { get; init; }

    /// <summary>The member whose job this is, if the watched job only waits for it.</summary>
    [JsonIgnore]
    public string? WaitsFor { get; init; }
}
