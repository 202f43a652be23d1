using System.Reflection;
using System.Runtime.CompilerServices;
using System.Xml.Linq;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Conventions;

/// <summary>The compiler enforces the references between projects. These tests hold the references to ARCHITECTURE.md.</summary>
public sealed class BorderTests
{
    [Fact]
    public void The_projects_of_the_agent_have_the_documented_references()
    {
        var documented =
            from line in Repository.Lines("ARCHITECTURE.md").SkipWhile(line => !line.EndsWith("| may use |", StringComparison.Ordinal))
                .Skip(2).TakeWhile(line => line.StartsWith('|'))
            let cells = line.Split('|', StringSplitOptions.TrimEntries)
            select $"{cells[2]}: {cells[4]}";
        var actual = from project in Projects("agent/").Except(["agent/agent.csproj"])
                     let names = References(project).Select(Path.GetFileNameWithoutExtension).DefaultIfEmpty("nothing")
                     select $"{Path.GetFileNameWithoutExtension(project)}: {string.Join(", ", names)}";
        Assert.Equal(documented.Order(), actual.Order());
    }

    [Fact]
    public void Only_tests_see_the_internals_of_the_agents_projects() => Repository.None(
        from project in Projects("agent/").Except(["agent/agent.csproj"])
        let assembly = Assembly.Load($"MySqlHa.{Path.GetFileNameWithoutExtension(project)}")
        from friend in assembly.GetCustomAttributes<InternalsVisibleToAttribute>()
        where !friend.AssemblyName.StartsWith("MySqlHa.Tests.", StringComparison.Ordinal)
        select $"{project} shows its internals to {friend.AssemblyName}");

    [Fact]
    public void Each_file_of_the_agent_is_in_a_project_and_in_its_namespace() => Repository.None(
        from file in Repository.Sources
        where file.Split('/') is ["agent", var project, _, ..] && !(Repository.Tracked.Contains($"agent/{project}/{project}.csproj")
            && Repository.Lines(file).Contains($"namespace MySqlHa.{project};"))
        select file);

    [Fact]
    public void The_stack_and_the_client_reference_no_project_of_the_agent() => Repository.None(
        Projects("infra/").Concat(Projects("client/")).Where(project => References(project).Any(path => path.Contains("agent/"))));

    private static IEnumerable<string> Projects(string folder) => Repository.Tracked.Where(
        file => file.StartsWith(folder, StringComparison.Ordinal) && file.EndsWith(".csproj", StringComparison.Ordinal));

    private static IEnumerable<string> References(string project) => XDocument.Load(Path.Combine(Repository.Root, project))
        .Descendants("ProjectReference").Select(reference => reference.Attribute("Include")!.Value);
}
