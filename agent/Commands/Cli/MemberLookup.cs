using System.CommandLine;
using MySqlHa.ApiClient;
using MySqlHa.Model;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary>Finds the member that the user means.</summary>
internal static class MemberLookup
{
    /// <summary>Returns the matching member. If none or several match, throws an error that lists them.</summary>
    public static MemberView Find(ClusterView view, string text)
    {
        var (member, why) = MemberWords.Find(view, text);
        return member ?? throw new ClientException(ExitCodes.Usage, why);
    }

    /// <summary>In a sandbox, a node's number or name means its living member, also while a replaced one is still listed.</summary>
    public static MemberView Find(ParseResult parse, ClusterView view, string text)
    {
        // A mistyped number must not be taken for the beginning of an id.
        var sandbox = SandboxTarget.Of(parse);
        var isNumber = text.Length <= 2 && text.All(char.IsAsciiDigit);
        var node = isNumber ? sandbox?.Node(text) : sandbox?.Find(text);
        if (node is null)
        {
            return Find(view, text);
        }

        return StatusDocument.MemberAt(view, node)
            ?? throw new ClientException(
                ExitCodes.Refused,
                $"the cluster does not know {node.Name} ({node.Ip}) yet; try again later");
    }
}
