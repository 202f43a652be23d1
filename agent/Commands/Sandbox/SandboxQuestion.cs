using System.CommandLine;

namespace MySqlHa.Sandbox;

/// <summary>How commands that delete data ask the user at a terminal.</summary>
/// <param name="Yes">The option that confirms in advance.</param>
/// <param name="IsAgreed">Gets the lines that say what will happen, a description of the word to type, and that word.</param>
public sealed record SandboxQuestion(Option<bool> Yes, Func<ParseResult, IEnumerable<string>, string, string, bool> IsAgreed)
{
    public bool MayDelete(ParseResult parsed, SandboxNode node) =>
        IsAgreed(parsed, [$"This deletes all data of {node.Name} ({node.Ip})."], "the node's name", node.Name);

    public bool MayDelete(ParseResult parsed, SandboxPlace place) =>
        IsAgreed(parsed, [$"This deletes all data of the sandbox at {place.BaseIp}; 'stop' keeps it."], "the command's name", "down");
}
