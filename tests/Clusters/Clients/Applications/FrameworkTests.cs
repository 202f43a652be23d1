using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Applications;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Applications;

/// <summary>Frameworks take the output of <c>mysqlha dsn</c> unchanged, and write through port 6450, which requires TLS.</summary>
[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class FrameworkTests(SandboxCluster cluster)
{
    private static readonly string Program = Path.Combine(Repository.Root, "tests/Clusters/Clients/Applications/programs/frameworks.sh");

    /// <param name="verifies">False: it only encrypts.</param>
    [Theory(Skip = "needs npm and micromamba", SkipUnless = nameof(Has.Frameworks), SkipType = typeof(Has))]
    [InlineData("url", false)] // as mycli reads it
    [InlineData("sqlalchemy", true)]
    [InlineData("rails", true)]
    [InlineData("laravel", true)]
    [InlineData("gitea", true)]
    [InlineData("mycli", true)]
    [InlineData("my.cnf", true)]
    [InlineData("knex", true)]
    [InlineData("sequelize", true)]
    [InlineData("typeorm", true)]
    [InlineData("wordpress", false)]
    [InlineData("mediawiki", false)]
    public async Task A_framework_creates_a_table_with_the_printed_settings(string name, bool verifies)
    {
        _ = await cluster.ReadyAsync();
        using var terminal = ClusterTerminal.Of(cluster);
        (terminal["FRAMEWORKS"], terminal["GITEA"]) = (Programs.Frameworks, Programs.Gitea!);
        var authority = Path.Combine(terminal.Folder, "ca.pem");
        await WorksAsync();
        await WorksAsync("--write-ca", authority);
        if (verifies)
        {
            await File.WriteAllTextAsync(authority, Dsn.AnotherAuthority());
            Assert.Matches("(?i)certificate", await RunAsync() ?? "it verifies nothing");
        }

        async Task WorksAsync(params string[] more)
        {
            await terminal.SetDsnAsync(cluster, name, ["--sessions", "--database", "framework", .. more]);
            var failure = await RunAsync();
            Assert.True(failure is null, failure);
        }

        // Null: the schema has got a table.
        async Task<string?> RunAsync()
        {
            _ = await terminal.SqlAsync("app.cnf", "DROP SCHEMA IF EXISTS framework; CREATE SCHEMA framework");
            var (_, output, errors) = await terminal.TryAsync($"bash {Program} {name}");
            return await terminal.SqlAsync("app.cnf", "SHOW TABLES FROM framework") == "" ? $"{output}{errors}" : null;
        }
    }
}
