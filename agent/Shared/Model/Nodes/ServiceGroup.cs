using System.Text.RegularExpressions;

namespace MySqlHa.Model;

/// <summary>
/// The name of the members that elect one leader together, in Habitat's form <c>service.group</c>. Here it is always <c>mysql.</c> and the
/// group.
/// </summary>
public readonly partial record struct ServiceGroup(string Group)
{
    /// <summary>The allowed names, for messages. The length is limited because gossip contains them.</summary>
    public const string Allowed = "letters, digits, - and _, at most 63, a letter or digit first";

    /// <summary>Whether the name is allowed, without <c>mysql.</c></summary>
    public static bool IsGroup(string text) => Name().IsMatch(text);

    public override string ToString() => $"mysql.{Group}";

    [GeneratedRegex(@"\A[A-Za-z0-9][A-Za-z0-9_-]{0,62}\z")]
    private static partial Regex Name();
}
