using System.Text.RegularExpressions;

namespace MySqlHa.Packaging;

/// <summary>
/// Where the agent's files are on a machine. The units and the script hand-over in Debian/ are templates for all layouts. They have the
/// paths as @AGENT@, @TOOL@ and @SCRIPTS@, and a line that begins with @IF_PACKAGE@ or @IF_STACK@ is only for that layout.
/// </summary>
/// <param name="Agent">The program that the units start.</param>
/// <param name="Tool">The program that scripts call.</param>
/// <param name="Scripts">The folder of the scripts fence and hand-over.</param>
/// <param name="IsStack">
/// The package's units start only once agent.yaml exists. The stack's units need the data volume instead: without that volume, an agent
/// would take itself for a new node.
/// </param>
public sealed partial record Layout(string Agent, string Tool, string Scripts, bool IsStack)
{
    public static Layout Package { get; } = new("/usr/lib/mysqlha/mysqlha", "/usr/lib/mysqlha/mysqlha", "/usr/lib/mysqlha", IsStack: false);

    /// <param name="name">A template in Debian/.</param>
    public string Render(string name) => Fill(DebianFiles.Text(name));

    internal string Fill(string template) => Placeholder().Replace(template, found => found.Groups["name"].Value switch
    {
        "AGENT" => Agent,
        "TOOL" => Tool,
        "SCRIPTS" => Scripts,
        "IF_PACKAGE" => IsStack ? "" : Fill(found.Groups["line"].Value),
        "IF_STACK" => IsStack ? Fill(found.Groups["line"].Value) : "",
        var other => throw new InvalidOperationException($"a template in infra/Packaging/Debian has the unknown placeholder @{other}@"),
    });

    [GeneratedRegex(@"(?m)^@(?<name>IF_[A-Z]+)@(?<line>.*\n?)|@(?<name>[A-Z]+)@")]
    private static partial Regex Placeholder();
}
