using System.Globalization;
using System.Text.Json.Serialization;

namespace MySqlHa.Model;

/// <summary>
/// An operator's preferences for one node, from its configuration (<c>tags</c>). They choose only among safe options: if only a tagged node
/// holds all acknowledged commits, it leads until another one can.
/// </summary>
/// <param name="NoFailover">The node leads only if no other can, and hands over as soon as one can.</param>
/// <param name="Priority">0 to 1000; a node with a higher value is preferred as leader; <see cref="Usual"/> by default.</param>
/// <param name="NoSync">The node's acknowledgements do not count, unless too few others are available.</param>
/// <param name="CloneFrom">The node is preferred as the source of clones.</param>
/// <param name="NoLoad">The node gets no readers from the proxy, and its <c>/replica</c> answers 503.</param>
public sealed record NodeTags(
    bool NoFailover = false,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] int Priority = NodeTags.Usual,
    bool NoSync = false,
    bool CloneFrom = false,
    bool NoLoad = false)
{
    public const int Usual = 100;

    public static readonly NodeTags None = new();

    /// <summary>The tags that are set, as written in the configuration: <c>nofailover</c>, <c>priority=200</c>.</summary>
    public IEnumerable<string> Words()
    {
        if (NoFailover)
        {
            yield return "nofailover";
        }

        if (Priority != Usual)
        {
            yield return string.Create(CultureInfo.InvariantCulture, $"priority={Priority}");
        }

        if (NoSync)
        {
            yield return "nosync";
        }

        if (CloneFrom)
        {
            yield return "clonefrom";
        }

        if (NoLoad)
        {
            yield return "noload";
        }
    }
}
