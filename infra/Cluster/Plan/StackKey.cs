namespace MySqlHa.Infra.Plan;

/// <summary>An entry of <see cref="StackKeys"/>. Its class decides the type of the component's argument.</summary>
/// <param name="Meaning">Markdown, with links relative to docs/reference. The first sentence is also the argument's comment.</param>
internal abstract record StackKey(string Name, string Meaning)
{
    /// <summary>Markdown: the default, for a key whose default is no fixed value. The key's reader implements it.</summary>
    public string? DefaultRule { get; init; }

    /// <summary>For the documentation: users should set the key with <c>--secret</c>.</summary>
    public bool IsSecret { get; init; }

    /// <summary>
    /// The value in a preview that does not know the component's argument yet. It differs from any real value, so the preview shows the
    /// resources that the real value will change. Null: the key decides which resources exist, so no value can stand in for it.
    /// </summary>
    public string? Placeholder { get; init; }

    public static implicit operator string(StackKey key) => key.Name;

    public sealed override string ToString() => Name;
}

/// <param name="Default">Null: the key is not set.</param>
internal sealed record TextKey(string Name, string? Default, string Meaning) : StackKey(Name, Meaning);

/// <param name="Words">The allowed values.</param>
internal sealed record WordKey(string Name, string[] Words, string Default, string Meaning) : StackKey(Name, Meaning);

internal sealed record NumberKey(string Name, int Least, int Most, int Default, string Meaning) : StackKey(Name, Meaning)
{
    /// <summary>Markdown: the allowed values, if they are not just those from <see cref="Least"/> to <see cref="Most"/>.</summary>
    public string? RangeRule { get; init; }
}

internal sealed record SwitchKey(string Name, bool Default, string Meaning) : StackKey(Name, Meaning);

/// <summary>A list of strings.</summary>
internal sealed record ListKey(string Name, string[] Default, string Meaning) : StackKey(Name, Meaning);

/// <summary>A mapping, which is empty by default. The component takes strings as its values.</summary>
internal sealed record MapKey(string Name, string Meaning) : StackKey(Name, Meaning);

/// <summary>A mapping of nodes to their tags, which is empty by default.</summary>
internal sealed record NodeTagsKey(string Name, string Meaning) : StackKey(Name, Meaning);

/// <summary>The keys of one section of the reference, in the order of their declaration.</summary>
internal sealed class KeyGroup(string title)
{
    private readonly List<StackKey> _keys = [];

    public string Title => title;

    public IReadOnlyList<StackKey> Keys => _keys;

    public T Add<T>(T key)
        where T : StackKey
    {
        _keys.Add(key);
        return key;
    }
}
