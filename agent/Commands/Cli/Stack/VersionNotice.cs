using System.Text.RegularExpressions;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>The stack's warnings about MySQL's version. They rest on what the servers of all members report.</summary>
/// <param name="Wanted">The key <c>mysqlVersion</c>; null: it is not set.</param>
/// <param name="Package">The version of the package on <paramref name="Node"/>. Not every build of the server reports its package.</param>
/// <param name="Offered">The versions in the package archive.</param>
internal sealed partial record VersionNotice(
    string? Wanted, string Node, string? Package, IReadOnlyList<string> Offered)
{
    /// <summary>Orders versions like 8.4.10-0ubuntu0.26.04.1 by their numbers.</summary>
    public static Comparer<string> Order { get; } =
        Comparer<string>.Create((a, b) => string.CompareOrdinal(SortKey(a), SortKey(b)));

    /// <param name="view">Null: no agent answers.</param>
    public IEnumerable<string> Lines(ClusterView? view)
    {
        var nodes = (view?.Members ?? []).Where(member => member.IsMember())
            .OrderBy(member => member.Name, StringComparer.Ordinal)
            .Select(member => (member.Name, Version: VersionOf(member))).ToList();
        var running = nodes.Select(node => node.Version).OfType<string>().ToList();
        if (running.Count == 0)
        {
            yield return "no node reported its version of MySQL at the last check: "
                + "see `mysqlha status --json` on a node";
            yield break;
        }

        var versions = nodes.Select(node => $"{node.Version ?? "an unknown version"} on {node.Name}");
        var each = string.Join(", ", versions);
        var areMixed = running.Exists(one => running.Exists(other => Compare(one, other) != 0));
        if (Wanted is not null && running.Exists(version => Compare(version, Wanted) != 0))
        {
            yield return $"mysqlVersion is {Wanted}, but the nodes run {each}. "
                + "A new machine gets the next version if the package"
                + " archive has dropped that one: "
                + "set mysqlVersion to a version that the archive has";
        }
        else if (areMixed)
        {
            yield return $"the nodes run different versions of MySQL, {each}: "
                + "set mysqlVersion to the newest";
        }

        var highest = running.Max(Order);
        var series = MysqlVersions.Series(highest);
        var newest = Offered.Where(version => MysqlVersions.Series(version) == series).Max(Order);
        var behind = running.FindAll(version => newest is not null && Compare(version, newest) < 0);
        if (behind.Count > 0)
        {
            // If only the packaging is newer, its whole version says which.
            var differsInPackaging = behind.Exists(version => Number(version) == Number(newest));
            var name = differsInPackaging ? newest : Number(newest);
            var installed = areMixed || running.Count < nodes.Count ? each : Number(highest);
            yield return $"MySQL {name} is available (installed: {installed}): "
                + $"run `pulumi config set mysqlVersion {name}` and"
                + " `pulumi up` for a rolling upgrade";
        }
    }

    private static string? Number(string? version) => MysqlVersions.Of(version)?.ToString();

    /// <summary>The packaging counts only if both versions name it.</summary>
    private static int Compare(string first, string second) =>
        Packaging().IsMatch(first) && Packaging().IsMatch(second)
            ? Order.Compare(first, second)
            : Order.Compare(Number(first) ?? "", Number(second) ?? "");

    private static string SortKey(string version) =>
        string.Concat(Digits().Matches(version).Select(run => run.Value.PadLeft(20, '0')));

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Digits();

    [GeneratedRegex("-[0-9]")]
    private static partial Regex Packaging();

    private string? VersionOf(MemberView member)
    {
        if (Number(member.MysqlVersion) is not { } number)
        {
            return null;
        }

        var isPackage = member.Name == Node && number == Number(Package);
        var packageSaysMore = isPackage && !Packaging().IsMatch(member.MysqlVersion);
        return packageSaysMore ? Package : member.MysqlVersion;
    }
}
