using System.Text;
using MySqlHa.Model;

namespace MySqlHa.Installation;

/// <summary>
/// Creates the scripts that run on machines from the files below Scripts, with variables in front. The shell reads a script completely
/// before it runs the first line, so that the script can read the rest of standard input.
/// </summary>
internal static class RemoteScript
{
    /// <summary>How long failed downloads from the package archive are repeated.</summary>
    private const string ArchiveSeconds = "300";

    /// <summary>Reports which user logs in, and whether this user has sufficient rights. It runs in any shell.</summary>
    public static string Login { get; } = Text("login.sh");

    public static string Survey(IEnumerable<DebianFile> packages) => Of(
        ["mysql", "survey"],
        ("PORTS", string.Join(' ', NodePort.All)),
        ("PACKAGES", string.Join(' ', packages.Select(p => $"{p.Architecture}={p.Version}"))));

    /// <param name="package">The package to install; null: none. The script's input has to be its content.</param>
    /// <param name="seeds">The addresses of running nodes, whose MySQL determines which version is installed.</param>
    public static string Packages(DebianFile? package, bool lacksMysql, IEnumerable<string> seeds) => Changing(
        ["mysql", "packages"],
        ("WAIT", ArchiveSeconds),
        ("VERSION", package?.Version ?? ""),
        ("SUM", package?.Sum ?? ""),
        ("LACKS_MYSQL", lacksMysql ? "yes" : ""),
        ("MYSQL", ""),
        ("SEEDS", string.Join(' ', seeds)));

    /// <summary>The script's input has to be the ring key.</summary>
    public static string Node(string agentYaml) => Changing(["node"], ("AGENT_YAML", agentYaml));

    public static string RingKey { get; } = Of(["key"]);

    public static string Start(TimeSpan timeout) => Changing(["start"], ("WAIT", $"{timeout.TotalSeconds:0}"));

    public static string Reach(string address) => Of(
        ["reach"],
        ("PROBE", Text("reach.pl")),
        ("ADDRESS", address),
        ("PORTS", string.Join(' ', NodePort.BetweenNodes)));

    /// <summary>A script that changes the machine ends only when its files are on the disk.</summary>
    private static string Changing(IEnumerable<string> scripts, params (string Name, string Value)[] variables) =>
        Compose(scripts, variables, "main; flush");

    private static string Of(IEnumerable<string> scripts, params (string Name, string Value)[] variables) =>
        Compose(scripts, variables, "main");

    /// <param name="lastLine">Bash reads the script from standard input, so all that follows this line is the input of main.</param>
    private static string Compose(IEnumerable<string> scripts, (string Name, string Value)[] variables, string lastLine)
    {
        var text = new StringBuilder();
        foreach (var (name, value) in variables)
        {
            _ = text.Append(name).Append('=').Append(ShellWords.Of(value)).Append('\n');
        }

        return text.Append(Text("common.sh")).AppendJoin("", scripts.Select(s => Text($"{s}.sh"))).Append(lastLine).Append('\n').ToString();
    }

    private static string Text(string name)
    {
        using var stream = typeof(RemoteScript).Assembly.GetManifestResourceStream($"{typeof(RemoteScript).Namespace}.Scripts.{name}")
            ?? throw new InvalidOperationException($"there is no script {name}");
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }
}
