using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Configuration;

/// <summary>A value as it was written, before it is checked.</summary>
/// <param name="Where">File and line, or the flag.</param>
internal closed record RawValue(string Where)
{
    /// <summary>The value as shown in messages.</summary>
    public abstract string Shown { get; }
}

/// <param name="Directory">The base of relative paths: the file's directory, or the working directory for a flag.</param>
internal sealed record RawText(string Text, string Where, string Directory) : RawValue(Where)
{
    /// <summary>Whether nothing was written after the key, or YAML's null; false for an empty text in quotes.</summary>
    public bool IsNothing { get; init; }

    public override string Shown => Text;
}

internal sealed record RawList(ImmutableArray<RawValue> Items, string Where) : RawValue(Where)
{
    public override string Shown => $"[{string.Join(", ", Items.Select(i => i.Shown))}]";
}

internal sealed record RawMap(ImmutableArray<(string Key, RawValue Value)> Entries, string Where) : RawValue(Where)
{
    public override string Shown =>
        $"{{{string.Join(", ", Entries.Select(e => $"{e.Key}: {(SecretText.IsSensitiveKey(e.Key) ? "…" : e.Value.Shown)}"))}}}";
}
