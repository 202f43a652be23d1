using System.Text.RegularExpressions;
using MySqlHa.Infra.Plan;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>Pulumi does not repeat a step that has succeeded, so its files must survive a power cut.</summary>
public sealed partial class DurableStepTests
{
    [Theory]
    [InlineData("infra/Cluster/Plan/Scripts")]
    [InlineData("agent/Commands/Installation/Scripts")]
    public void No_script_renames_a_file_before_a_sync(string folder)
    {
        var lines = Directory.GetFiles(Path.Combine(Repository.Root, folder), "*.sh").SelectMany(File.ReadLines);
        var renames = lines.Where(line => Rename().IsMatch(line)).ToList();
        Assert.NotEmpty(renames);
        Assert.All(renames, line => Assert.Matches(@"sync -f \S+ && mv ", line));
    }

    [Theory(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    [InlineData("ls", 0, "client-names.new\nnode1: additional names for clients: db\nclient-names\n")]
    [InlineData("[ ! -e client-names ]", 1, "exited with status 1")]
    public async Task A_step_succeeds_only_after_its_last_sync(string sync, int exit, string text)
    {
        using var folder = new TemporaryDirectory();
        var plan = Good.Plan();
        var step = Steps.ClientNames(plan, plan.Nodes[0], ["db"]).Replace("/etc/mysqlha", folder.Path, StringComparison.Ordinal);
        var (code, output) = await LocalShell.RunAsync("-s", $"cd {Shell.Quoted(folder.Path)}\nsync() {{ {sync}; }}\n{step}");
        Assert.Contains(text, output, StringComparison.Ordinal);
        Assert.Equal(exit, code);
    }

    [Theory(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    [InlineData("'new /data xfs'", "root / ext4\nother /data-scratch ext4\nnew /data xfs\n")]
    [InlineData("", "root / ext4\nother /data-scratch ext4\n")]
    public async Task Only_the_line_of_one_mount_point_changes(string line, string expected)
    {
        using var folder = new TemporaryDirectory();
        File.WriteAllText(folder.File("fstab"), "root / ext4\nold /data ext4\nother /data-scratch ext4");
        var common = Shell.Script("common").Replace("/etc/fstab", folder.File("fstab"), StringComparison.Ordinal);
        Assert.Equal((0, ""), await LocalShell.RunAsync("-s", $"{common}sync() {{ :; }}\nmounts /data {line}\n"));
        Assert.Equal(expected, File.ReadAllText(folder.File("fstab")));
    }

    [GeneratedRegex(@"\b(mv|sed -i) ")]
    private static partial Regex Rename();
}
