using System.Data.Common;
using Microsoft.Extensions.Logging.Abstractions;
using MySqlHa.Administration;
using MySqlHa.Configuration;
using MySqlHa.Connections;
using MySqlHa.Replication;
using MySqlHa.Runtime;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Supervision;

/// <summary>SQL that names files, on confined servers. All files belong to the server's user, so only the confinement refuses.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class ConfinementTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>, IDisposable
{
    private const string Needs = "needs Landlock, and a mysqld that is no script";
    private const string Denied = "Permission denied";

    private readonly TemporaryDirectory _folder = new();

    public static bool CanConfine => Landlock.IsAvailable && new FileInfo(PathGrant.Resolve(MysqldOnThisMachine.Mysqld)).Length > 1 << 20;

    public void Dispose() => _folder.Dispose();

    [Fact(Skip = Needs, SkipUnless = nameof(CanConfine))]
    public async Task A_server_uses_its_data_its_scratch_folder_and_what_its_settings_name_and_nothing_else()
    {
        var (exports, tables, outside) = (Folder("exports"), Folder("tables"), Folder("outside"));
        await using var node = await StartAsync(
            ("secure-file-priv", exports), ("innodb_directories", $"{Folder("more")};{tables}"), ("tmpdir", Folder("tmp")),
            ("general_log_file", $"{Folder("logs")}/general.log"), ("ssl_ca", Certificate("tls")));
        await using var sql = await node.AgentAsync();

        await sql.ExecuteAsync($"""
            CREATE SCHEMA a; CREATE SCHEMA b; CREATE TABLE a.t (id INT PRIMARY KEY); RENAME TABLE a.t TO b.t; TRUNCATE b.t;
            CLONE LOCAL DATA DIRECTORY = '{Folder("scratch")}/copy';
            CREATE TABLE a.far (id INT PRIMARY KEY) DATA DIRECTORY = '{tables}';
            SELECT 7 INTO OUTFILE '{exports}/rows'; LOAD DATA INFILE '{exports}/rows' INTO TABLE a.far; ALTER TABLE a.far FORCE;
            SET GLOBAL general_log = ON; SET GLOBAL general_log = OFF; DROP SCHEMA b
            """);
        Assert.Equal("7", await node.ClientReadsAsync("id FROM a.far"));
        File.Move(Certificate("renewed"), Certificate("tls"), overwrite: true);
        await sql.ExecuteAsync("ALTER INSTANCE RELOAD TLS");

        Assert.Contains(Denied, await ErrorAsync(sql, LogTo(outside)), StringComparison.Ordinal);
        Assert.Contains(Denied, await ErrorAsync(sql, LogTo(Folder("tls"))), StringComparison.Ordinal);
        await using var copying = new DataCopying(TestNode.Access(node.Options), MysqldTemplate.Accounts.Cloning);
        var copied = Assert.IsType<Outcome<Nothing>.Failed>(await copying.RunAsync($"{outside}/copy", (_, _) => 0, TestNode.Within(60)));
        Assert.Contains("restart mysqld", copied.Sentence, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(outside));
        var read = $"SET GLOBAL ssl_ca = '{Certificate("outside")}'; ALTER INSTANCE RELOAD TLS";
        Assert.Contains(Denied, await ErrorAsync(sql, read), StringComparison.Ordinal);
    }

    [Fact(Skip = Needs, SkipUnless = nameof(CanConfine))]
    public async Task A_server_that_may_export_anywhere_reaches_no_key_hook_or_backup()
    {
        var outside = Folder("outside");
        await using var node = await StartAsync(("secure_file_priv", ""));
        await using var sql = await node.AgentAsync();
        await sql.ExecuteAsync("CREATE SCHEMA a; CREATE TABLE a.t (line TEXT)");
        await sql.ExecuteAsync($"SELECT 7 INTO OUTFILE '{outside}/rows'; LOAD DATA INFILE '{outside}/rows' INTO TABLE a.t");

        string[] statements =
        [
            $"LOAD DATA INFILE '{_folder.File("ring.key")}' INTO TABLE a.t",
            $"LOAD DATA INFILE '{_folder.File("backup.key")}' INTO TABLE a.t",
            $"SELECT 7 INTO OUTFILE '{Folder("hooks")}/rows'",
            $"SELECT 7 INTO OUTFILE '{Folder("backups")}/rows'",
        ];
        foreach (var statement in statements)
        {
            Assert.Contains(Denied, await ErrorAsync(sql, statement), StringComparison.Ordinal);
        }
    }

    [Fact(Skip = Needs, SkipUnless = nameof(CanConfine))]
    public async Task The_server_of_a_proof_writes_only_beside_its_copy()
    {
        var copy = template.NodeOptions(3);
        template.CopyTo(copy);
        var options = new ScratchOptions
        {
            Command = copy.Command,
            DataDirectory = copy.DataDirectory,
            RunDirectory = copy.RunDirectory,
            Confinement = Choose("yes"),
        };
        var mysqld = await PrivateMysqld.StartAsync(options, TestNode.Within(90));
        try
        {
            await using var sql = MysqlDriver.Local(PrivateMysqld.SocketOf(options), PrivateMysqld.User, "");
            await MysqlDriver.OpenAsync(sql);
            Assert.Contains(Denied, await ErrorAsync(sql, LogTo(Folder("scratch"))), StringComparison.Ordinal);
            await sql.ExecuteAsync(LogTo(options.RunDirectory));
        }
        finally
        {
            mysqld.Kill();
            _ = await mysqld.Exited;
        }
    }

    [Fact(Skip = Needs, SkipUnless = nameof(CanConfine))]
    public void A_key_in_a_folder_that_the_server_needs_is_reported()
    {
        var options = template.NodeOptions(1);
        var confinement = Choose("yes")! with { ResolverFile = $"{Folder("resolver")}/resolv.conf" };
        var key = (_folder.File("ring.key"), _folder.Path);

        Assert.Empty(confinement.ExposedTo(options));
        Assert.Contains(key, confinement.ExposedTo(options with { Settings = options.Settings.Add("ssl_key", _folder.File("key.pem")) }));
        Assert.Contains(key, (confinement with { ResolverFile = _folder.File("resolv.conf") }).ExposedTo(options));
    }

    [Fact(Skip = Needs, SkipUnless = nameof(CanConfine))]
    public void A_link_to_a_resolver_that_has_not_started_exposes_no_key()
    {
        var options = template.NodeOptions(1);
        var later = $"{Folder("run")}/resolve/stub.conf";
        var link = File.CreateSymbolicLink(_folder.File("resolv.conf"), "run/resolve/stub.conf");
        var confinement = Choose("yes")! with { ResolverFile = link.FullName };

        Assert.Empty(confinement.ExposedTo(options));
        Assert.Contains(confinement.GrantsFor(options, isPrivate: false), grant => Directory.Exists(grant.Path) && grant.Covers(later));
        var loop = File.CreateSymbolicLink(_folder.File("loop"), "loop").FullName;
        Assert.Equal(loop, PathGrant.Resolve(loop));
    }

    [Fact(Skip = Needs, SkipUnless = nameof(CanConfine))]
    public void Links_in_the_data_and_scripts_open_other_folders_but_no_key()
    {
        var options = template.NodeOptions(1) with { DataDirectory = Folder("node/data") };
        var confinement = Choose("yes")!;
        var disk = Folder("disk");
        Assert.Equal((false, false), Reach(options));

        File.WriteAllText(_folder.File("mysqld"), "#!/bin/sh\n");
        Assert.Equal((true, false), Reach(options with { Command = _folder.File("mysqld") }));

        _ = Directory.CreateSymbolicLink($"{options.DataDirectory}/shop", _folder.Path);
        Assert.Equal((true, false), Reach(options));

        (bool WritesDisk, bool ReadsKey) Reach(MysqldOptions these)
        {
            var grants = confinement.GrantsFor(these, isPrivate: true);
            return (grants.Exists(g => g.Writable && g.Covers(disk)), grants.Exists(g => g.Covers(_folder.File("ring.key"))));
        }
    }

    [Fact(Skip = Needs, SkipUnless = nameof(CanConfine))]
    public void A_scratch_folder_that_comes_later_is_reached_through_a_folder_above_it()
    {
        var confinement = Choose("yes")! with { Scratch = $"{Folder("disks")}/later/scratch" };
        Assert.Contains(PathGrant.Write(Folder("disks")), confinement.GrantsFor(template.NodeOptions(1), isPrivate: false));
    }

    [Fact]
    public void Without_the_variable_nothing_is_confined_and_a_wrong_value_is_refused()
    {
        Assert.Null(Choose(null));
        Assert.Null(Choose("no"));
        Assert.Equal("MYSQLHA_CONFINE is 'off': set it to yes or no", Assert.Throws<SupervisionException>(() => Choose("off")).Message);
    }

    private static string LogTo(string folder) => $"SET GLOBAL general_log_file = '{folder}/probe.log'; SET GLOBAL general_log = ON";

    private static async Task<string> ErrorAsync(DbConnection sql, string statement) =>
        (await Assert.ThrowsAnyAsync<DbException>(() => sql.ExecuteAsync(statement))).Message;

    private string Folder(string name) => Directory.CreateDirectory(_folder.File(name)).FullName;

    private string Certificate(string folder)
    {
        var file = Path.Combine(Folder(folder), "ca.pem");
        File.Copy(Path.Combine(template.Options.DataDirectory, "ca.pem"), file, overwrite: true);
        return file;
    }

    private Confinement? Choose(string? wanted)
    {
        File.WriteAllText(_folder.File("ring.key"), "secret");
        File.WriteAllText(_folder.File("backup.key"), "secret");
        var yaml = $$"""
            listen: 127.0.0.1
            peers: []
            data: {{template.Root}}/1
            ring-key: {{_folder.File("ring.key")}}
            hooks: {directory: {{Folder("hooks")}} }
            backup: {to: {{Folder("backups")}}, key: {{_folder.File("backup.key")}}, scratch: {{Folder("scratch")}} }
            """;
        var options = AgentOptionsFile.Read(yaml, "agent.yaml", new Dictionary<string, IReadOnlyList<string>>());
        return NodeConfinement.Choose(wanted, options, NullLogger.Instance);
    }

    /// <summary>The agent's account gets rights that an administrator of adopted data has.</summary>
    private async Task<TestNode> StartAsync(params (string Name, string Value)[] settings)
    {
        var node = await TestNode.StartAsync(template, 1, options => options with
        {
            Confinement = Choose("yes"),
            Settings = options.Settings.Add("ssl_cert", "server-cert.pem").Add("ssl_key", "server-key.pem")
                .AddRange(settings.ToDictionary()),
            StartStatements = [$"GRANT FILE, BACKUP_ADMIN ON *.* TO {MysqldTemplate.Accounts.Agent.User}@localhost"],
        });
        await node.LeadAsync(0);
        return node;
    }
}
