using System.Text.Json;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Machines.InstallSteps;

namespace MySqlHa.Tests.Machines;

/// <summary><c>mysqlha install</c> on fresh machines. The tests run in order and share state.</summary>
[Collection("machines")]
[TestMethodOrderer(typeof(StoryOrder))]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class InstallCommandOnMachinesTests(InstallFixture fixture) : IClassFixture<InstallFixture>
{
    private const string Processes =
        "systemctl show -P MainPID mysqlha mysqlha-guard; cat /var/lib/mysqlha/run/mysqld.pid; stat -c '%n %Y' /etc/mysqlha/*";

    private string PackageFile => Path.Combine(Repository.Root, "artifacts", $"mysqlha_{Repository.Version}_{fixture.Architecture}.deb");

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(1)]
    public async Task Three_fresh_machines_become_a_writable_cluster()
    {
        await fixture.OpenAsync();
        await fixture.BootAsync("db1", "db2", "db3");
        var lines = Lines.Where(l => l.On == On.OneCommand).ToList();
        _ = await fixture.TypeHereAsync(lines[0].Line, Repository.Root);
        var tool = await fixture.TypeHereAsync(
            $"export DOTNET_CLI_HOME={fixture.Hosts.Folder}; {lines[1].Line} && $DOTNET_CLI_HOME/.dotnet/tools/mysqlha version",
            Repository.Root);
        Assert.Contains(Repository.Version, tool.Trim().Split('\n')[^1], StringComparison.Ordinal);

        var run = await TypeAsync(lines[2].Line);

        run.Expect(0);
        Assert.Contains(lines[2].Said, run.Output, StringComparison.Ordinal);
        Assert.Contains("db2: installing MySQL ", run.Output, StringComparison.Ordinal);
        // Use the client command from the output.
        var client = run.Output.Split('\n').First(l => l.Contains("ssh -t db1 sudo mysql", StringComparison.Ordinal)).Trim();
        const string Sql = "CREATE DATABASE shop; CREATE TABLE shop.a (id INT PRIMARY KEY); INSERT shop.a VALUES (7); TABLE shop.a";
        var written = await fixture.TypeHereAsync($"echo '{Sql}' | {client}", fixture.Hosts.Folder);
        Assert.Equal("id\n7", written.Trim());
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(2)]
    public async Task Rerunning_changes_nothing_and_repairs_a_partial_installation()
    {
        var before = await Task.WhenAll(fixture.Machines.Select(machine => fixture.TypeAsync(machine, Processes)));

        var again = await TypeAsync("mysqlha install db1 db2 db3 --json");

        again.Expect(0);
        Assert.Equal("unchanged", JsonElement.Parse(again.Output).GetProperty("outcome").GetString());
        Assert.Equal(before, await Task.WhenAll(fixture.Machines.Select(machine => fixture.TypeAsync(machine, Processes))));

        _ = await fixture.TypeAsync(fixture.Named("db2"), "mysqlha stop --yes; rm /etc/mysqlha/agent.yaml; rm -r /var/lib/mysqlha/*");
        var repaired = await TypeAsync("mysqlha install db1 db2 db3");
        repaired.Expect(0);
        Assert.Contains("db2: configuration written", repaired.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("installing", repaired.Output, StringComparison.Ordinal);
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(3)]
    public async Task A_fourth_machine_is_refused_while_another_is_down_and_added_when_all_answer()
    {
        await fixture.BootAsync("db4");
        await fixture.Named("db3").PowerOffAsync();

        var refused = await TypeAsync($"mysqlha install db1 db2 db3 db4 --package {PackageFile}");

        refused.Expect(4);
        Assert.Matches("^mysqlha: db3: ssh: connect to host .*\nmysqlha: nothing was changed\n$", refused.Error);
        Assert.Equal("no", await fixture.TypeAsync(fixture.Named("db4"), "command -v mysqlha mysqld || echo no"));

        await fixture.Hosts.BootAsync(fixture.Named("db3"));
        await fixture.Named("db3").WaitForSshAsync(TimeSpan.FromSeconds(90));
        // The documented command, plus the package for the new machine.
        var added = await TypeAsync($"mysqlha install db1 db2 db3 db4 --package {PackageFile}");
        added.Expect(0);
        Assert.Matches(
            "db4 +[0-9.]+ +[0-9a-f]+ +(learner|voter) +follower +ok", await fixture.TypeAsync(fixture.Named("db1"), "mysqlha status"));
    }

    private Task<CommandLineRun> TypeAsync(string line) => CommandLineRun.OfAsync(
        [.. fixture.Here(line).Split(' ').Skip(1).Select(w => w.StartsWith("artifacts/", StringComparison.Ordinal) ? PackageFile : w)]);
}
