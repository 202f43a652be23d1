using System.Reflection;
using System.Runtime.CompilerServices;
using System.Xml.Linq;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Conventions;

/// <summary>The compiler enforces the references between projects. These tests hold them to the picture in ARCHITECTURE.md.</summary>
public sealed class BorderTests
{
    /// <summary>The folders of agent/, and the other folders that their projects may use.</summary>
    private static readonly Dictionary<string, string[]> MayUse = new()
    {
        ["Shared"] = [],
        ["Decisions"] = ["Shared"],
        ["Mysql"] = ["Shared"],
        ["Data"] = ["Shared", "Mysql"],
        ["Clients"] = ["Shared", "Mysql"],
        ["Node"] = ["Shared", "Decisions", "Mysql", "Data", "Clients"],
        ["Commands"] = ["Shared", "Mysql", "Data", "Clients", "Node"],
    };

    private static IEnumerable<string> Libraries => Projects("agent/").Except(["agent/agent.csproj"]);

    [Fact]
    public void Each_project_uses_only_the_folders_below_its_own() => Repository.None(
        from project in Libraries
        let folder = FolderOf(project)
        from used in References(project)
        where FolderOf(used) != folder && !MayUse[folder].Contains(FolderOf(used))
        select $"{project} may not use {used}");

    [Fact]
    public void Decisions_are_pure_and_pure_projects_use_only_pure_ones() => Repository.None(
        from project in Libraries
        where FolderOf(project) == "Decisions" || IsPure(project)
        from used in References(project).Append(project)
        where !IsPure(used)
        select $"{project} has to be pure, but {used} does not import Pure.props");

    [Fact]
    public void The_architecture_describes_each_project_in_its_folder()
    {
        var described =
            from line in Repository.Lines("ARCHITECTURE.md")
            let cells = line.Split('|', StringSplitOptions.TrimEntries)
            where cells is ["", ['`', .., '`'], ..] && MayUse.ContainsKey(cells[1].Trim('`').Split('/')[0])
            select $"agent/{cells[1].Trim('`')}";
        Assert.Equal(Libraries.Select(project => project[..project.LastIndexOf('/')]).Order(), described.Order());
    }

    /// <summary>The other folders hold what concerns the whole agent, or what several tests share.</summary>
    [Theory]
    [InlineData("Units", "Fuzz")]
    [InlineData("Servers", "Harness")]
    [InlineData("Clusters", "Harness", "Operations", "Stories")]
    public void Tests_are_in_the_folders_of_the_agent(string project, params string[] others) => Repository.None(
        from file in Repository.Sources
        let parts = file.Split('/')
        where parts is ["tests", _, _, _, ..] && parts[1] == project
        where !MayUse.ContainsKey(parts[2]) && !others.Contains(parts[2])
        select file);

    [Fact]
    public void Only_tests_see_the_internals_of_the_agents_projects() => Repository.None(
        from project in Libraries
        let assembly = Assembly.Load($"MySqlHa.{Path.GetFileNameWithoutExtension(project)}")
        from friend in assembly.GetCustomAttributes<InternalsVisibleToAttribute>()
        where !friend.AssemblyName.StartsWith("MySqlHa.Tests.", StringComparison.Ordinal)
        select $"{project} shows its internals to {friend.AssemblyName}");

    [Fact]
    public void Each_file_of_the_agent_is_in_a_project_and_in_its_namespace() => Repository.None(
        from file in Repository.Sources
        where file.StartsWith("agent/", StringComparison.Ordinal) && file != "agent/Program.cs"
        let project = file.Split('/')[2]
        let isInProject = Libraries.Contains($"agent/{FolderOf(file)}/{project}/{project}.csproj")
        where !isInProject || !Repository.Lines(file).Contains($"namespace MySqlHa.{project};")
        select file);

    [Fact]
    public void The_stack_and_the_client_reference_no_project_of_the_agent() => Repository.None(
        Projects("infra/").Concat(Projects("client/")).Where(project => References(project).Any(path => path.Contains("agent/"))));

    private static IEnumerable<string> Projects(string folder) => Repository.Tracked.Where(
        file => file.StartsWith(folder, StringComparison.Ordinal) && file.EndsWith(".csproj", StringComparison.Ordinal));

    private static string FolderOf(string file) => file.Split('/')[1];

    private static bool IsPure(string project) => Repository.Lines(project).Any(line => line.Contains("/Pure.props"));

    /// <summary>Paths from the root of the repository.</summary>
    private static IEnumerable<string> References(string project)
    {
        var file = Path.Combine(Repository.Root, project);
        return from reference in XDocument.Load(file).Descendants("ProjectReference")
               let path = Path.GetFullPath(reference.Attribute("Include")!.Value, Path.GetDirectoryName(file)!)
               select Path.GetRelativePath(Repository.Root, path).Replace('\\', '/');
    }
}
