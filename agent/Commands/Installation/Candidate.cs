using MySqlHa.Configuration;

namespace MySqlHa.Installation;

/// <summary>A machine that answers, and what has to be installed on it.</summary>
/// <param name="Address">The address at which the other nodes reach it.</param>
/// <param name="Name">The node's name.</param>
/// <param name="Package">The package to install; null: none is needed, or there is none for this machine.</param>
internal sealed record Candidate(IMachine Machine, Survey Survey, string? Address, string Name, DebianFile? Package)
{
    private static readonly string[] Nothing = [];

    /// <summary>True: nothing has to be changed. The installer only waits until the node works.</summary>
    public bool IsDone => Needs.Count == 0;

    public bool LacksNode => Survey.Node is null || Survey.Key is null;

    /// <summary>What has to be changed, in the words of <see cref="InstalledHost.Changes"/>.</summary>
    public IReadOnlyList<string> Needs { get; } =
    [
        .. Survey.LacksMysql ? ["mysql"] : Nothing,
        .. Package is not null ? ["agent"] : Nothing,
        .. Survey.Key is null ? ["ring-key"] : Nothing,
        .. Survey.Node is null ? ["configuration"] : Nothing,
        .. Survey.IsActive ? Nothing : ["start"],
    ];

    /// <summary>The same as a phrase, for messages.</summary>
    public string Summary => Needs.Count == 0 ? "has all that a node needs" : $"needs {string.Join(", ", Needs.Select(need => need switch
    {
        "mysql" => "MySQL",
        "agent" => $"mysqlha {Package!.Version}",
        "ring-key" => "the ring key",
        "configuration" => "agent.yaml",
        _ => "to be started",
    }))}";

    public static IReadOnlyList<Candidate> Of(IReadOnlyList<(IMachine Machine, Survey Survey)> found, IReadOnlyList<DebianFile> packages)
    {
        var addresses = AddressChoice.Of(
            [.. found.Select(f => f.Survey)], [.. found.Select(f => f.Machine.Host.Address)], [.. found.Select(f => f.Machine.ReachedAt)]);
        var names = found.Select(f => NameOf(f.Machine.Host, f.Survey)).ToList();
        return
        [
            .. found.Select((f, i) => new Candidate(
                f.Machine,
                f.Survey,
                addresses[i],
                // Many machines are called localhost or debian.
                names.Count(n => n == names[i]) == 1 ? names[i] : $"node{i + 1}",
                PackageFor(f.Survey, packages))),
        ];
    }

    /// <summary>Returns the name in agent.yaml, otherwise the one on the command line, otherwise the machine's host name.</summary>
    private static string NameOf(InstallHost host, Survey survey) =>
        survey.Node is { Name.Length: > 0 } node ? node.Name
        : ValueText.TryName(host.Name.Split('.')[0], out var name) && !char.IsAsciiDigit(name[0]) ? name
        : ValueText.NameOf(survey.HostName.Split('.')[0]);

    private static DebianFile? PackageFor(Survey survey, IReadOnlyList<DebianFile> packages) =>
        survey is { Agent: null, HasOwnUnits: false } or { IsOlder: true }
            ? packages.FirstOrDefault(p => p.Architecture == survey.Architecture) : null;
}
