namespace MySqlHa.Machines.Engine;

/// <summary>A resource was skipped because another one failed. Not reported separately.</summary>
public sealed class SkippedException() : Exception(Sentence)
{
    public const string Sentence = "not tried: another resource has failed";
}
