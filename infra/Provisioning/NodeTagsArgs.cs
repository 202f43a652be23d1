using System.Text.Json.Nodes;
using Pulumi;

namespace MySqlHa.Provisioning;

/// <summary>The tags of one node.</summary>
public sealed class NodeTagsArgs : ResourceArgs
{
    /// <summary>The node never becomes the leader.</summary>
    [Input("nofailover")]
    public bool? NoFailover { get; set; }

    /// <summary>Commits do not wait for this node.</summary>
    [Input("nosync")]
    public bool? NoSync { get; set; }

    /// <summary>New nodes copy this node's data if possible.</summary>
    [Input("clonefrom")]
    public bool? CloneFrom { get; set; }

    /// <summary>Readers are not sent to this node.</summary>
    [Input("noload")]
    public bool? NoLoad { get; set; }

    /// <summary>0 to 1000: of two equally good nodes the one with the higher priority leads.</summary>
    [Input("priority")]
    public int? Priority { get; set; }

    /// <summary>The tags that are set, as in a stack's configuration.</summary>
    internal JsonObject ToJson()
    {
        KeyValuePair<string, JsonNode?>[] tags =
        [
            new("nofailover", NoFailover), new("nosync", NoSync), new("clonefrom", CloneFrom), new("noload", NoLoad),
            new("priority", Priority),
        ];
        return new JsonObject(tags.Where(tag => tag.Value is not null));
    }
}
