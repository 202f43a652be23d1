using MySqlHa.Infra.Plan;
using MySqlHa.Tests.Support;
using Pulumi;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>Creating a cluster from the backups of another one.</summary>
[Collection(PulumiCollection.Name)]
public sealed class RestoreTests : IDisposable
{
    private const string Key = "# for people\nMYSQLHA-BACKUP-KEY-1 5f0c1e0d2b7a9c44 c2VjcmV0";

    private static readonly (string Key, string Value)[] Config = [("restoreFrom", "s3://shop-backups/mysql"), ("restoreKey", Key)];

    private readonly DirectoryInfo _machine = Directory.CreateTempSubdirectory("mha-restore-");

    public void Dispose() => _machine.Delete(recursive: true);

    [Theory]
    [InlineData("restoreFrom", "/srv/backups", "restoreFrom '/srv/backups': use a bucket with backups")]
    [InlineData("restoreTo", "yesterday", "restoreTo 'yesterday': use latest, a time like 2026-03-08T14:20:00Z")]
    [InlineData("restoreAsStoredAt", "14:20", "restoreAsStoredAt '14:20': use a time like")]
    [InlineData("restoreKey", "5f0c1e0d2b7a9c44", "restoreKey (not shown): use the text of the file")]
    [InlineData("restorePreparedXa", "commit,", "restorePreparedXa 'commit,': use commit or rollback")]
    [InlineData("restoreKey", null, "restoreFrom 's3://shop-backups/mysql': the backup key is missing")]
    [InlineData("restoreFrom", null, "restoreKey is given without restoreFrom")]
    [InlineData("backup", """{"to": "none"}""", "restoreFrom 's3://shop-backups/mysql': without backups of its own")]
    public void A_wrong_value_is_refused(string key, string? value, string expected)
    {
        var all = Config.ToDictionary(a => a.Key, a => a.Value);
        _ = all.Remove(key);
        if (value is not null)
        {
            all[key] = value;
        }

        var refused = Assert.Throws<PlanException>(() => Good.Plan([.. all.Select(a => (a.Key, a.Value))]));
        Assert.StartsWith(expected, Assert.Single(refused.Problems), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_first_node_restores_before_any_agent_starts()
    {
        var run = await StackRun.OfAsync(Config.ToDictionary(a => a.Key, a => a.Value));
        var step = Assert.Single(run.Resources, r => r.Name.EndsWith("-restore", StringComparison.Ordinal));
        Assert.Equal("node1-restore", step.Name);
        Assert.True(run.Named("node1-stage").Position < step.Position && step.Position < run.Named("node1-first-round").Position);
        Assert.True(await Output.IsSecretAsync(((Pulumi.Command.Remote.CommandArgs)step.Args).Stdin.ToOutput()));
        Assert.Contains("\"arn:aws:s3:::shop-backups/*\"", run.Named("backups-rights").Text("policy"), StringComparison.Ordinal);
    }

    [Fact(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    public async Task A_machine_restores_once_and_reports_why_it_skips_later_restores()
    {
        var program = Path.Combine(_machine.FullName, "opt/versions/1/mysqlha");
        _ = Directory.CreateDirectory(Path.GetDirectoryName(program)!);
        _ = _machine.CreateSubdirectory("etc");
        var data = _machine.CreateSubdirectory("data").FullName;
        _ = Directory.CreateSymbolicLink(Path.Combine(_machine.FullName, "opt/tool"), "versions/1");

        // Without a cluster, the first restore fails and the second succeeds.
        await File.WriteAllTextAsync(program, $$"""
            #!/bin/bash
            [ "$1" = restore ] || exit "$FOUNDED"
            echo "$*"
            grep -q c2VjcmV0 "$7" && [ "$(stat -c %a "$7")" = 600 ] || exit 3
            [ -e {{data}}/tried ] || { touch {{data}}/tried; echo "no such bucket" >&2; exit 1; }
            mkdir -p "$9" && touch "$9/ibdata1"
            """);
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        Assert.Equal((0, "node1: the cluster already has data, so restoreFrom is ignored\n"), await RunAsync(founded: 0));
        Assert.Equal((1, ""), await RunAsync(founded: 1));
        var (code, output) = await RunAsync();
        Assert.Equal(1, code);
        Assert.Contains(
            "no such bucket\nnode1 (10.20.0.11): nothing was restored from s3://shop-backups/mysql", output, StringComparison.Ordinal);
        (_, output) = await RunAsync(
            founded: 3, ("restorePreparedXa", "commit:6F31,rollback"), ("restoreAsStoredAt", "2026-03-08T14:20Z"));
        Assert.Contains(" --prepared-xa commit:6F31,rollback --as-stored-at 2026-03-08T14:20Z ", output, StringComparison.Ordinal);
        (code, output) = await RunAsync();
        Assert.True(code == 0, output);
        Assert.Contains("restore --backups s3://shop-backups/mysql --region eu-central-1 --key ", output, StringComparison.Ordinal);
        Assert.EndsWith(" --to latest\n", output, StringComparison.Ordinal);
        Assert.True(File.Exists(Path.Combine(data, "restored")));
        Assert.Empty(Directory.GetFiles(Path.Combine(_machine.FullName, "etc")));
        Assert.Equal(
            (0, "node1: the cluster already has data, so restoreFrom is ignored\n"), await RunAsync());
    }

    /// <summary>Runs the step in a temporary folder, as the current user.</summary>
    /// <param name="founded">The exit code of <c>mysqlha stack founded</c>.</param>
    private Task<(int Code, string Output)> RunAsync(int founded = 3, params (string Key, string Value)[] more)
    {
        var plan = Good.Plan([.. Config, .. more]);
        return LocalShell.RunAsync("-s", $"export FOUNDED={founded}\n" + Steps.Restore(plan, plan.Nodes[0], "1", plan.Settings.Restore!)
            .Replace(Paths.Data, Path.Combine(_machine.FullName, "data"), StringComparison.Ordinal)
            .Replace("/etc/mysqlha", Path.Combine(_machine.FullName, "etc"), StringComparison.Ordinal)
            .Replace("/opt/mysqlha", Path.Combine(_machine.FullName, "opt"), StringComparison.Ordinal)
            .Replace("chown mysqlha:mysqlha", "true", StringComparison.Ordinal)
            .Replace("runuser -u mysqlha -- ", "", StringComparison.Ordinal));
    }
}
