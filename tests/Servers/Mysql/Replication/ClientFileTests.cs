using MySqlHa.Runtime;
using MySqlHa.Tests.Fixtures.Applications;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Servers.Replication;

/// <summary>Real clients with client.cnf, and a server that only claims to be a member.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class ClientFileTests
{
    [Fact]
    public async Task MySQLs_client_verifies_the_server_and_names_a_missing_CA_file()
    {
        var program = Path.Combine(Path.GetDirectoryName(MysqldOnThisMachine.Mysqld)!, "mysql");
        using var folder = new TemporaryDirectory();
        var missing = await VerifiesAsync(folder.Path, async words => (await new ProgramCall(program, words).TryAsync()).Errors);
        Assert.Contains(folder.File("ca.pem"), missing, StringComparison.Ordinal);
    }

    [Fact(Skip = "needs tools/fetch-applications", SkipUnless = nameof(Has.Applications), SkipType = typeof(Has))]
    public async Task MariaDBs_client_verifies_the_server()
    {
        using var terminal = new Terminal();
        _ = await VerifiesAsync(
            terminal.Folder, async words => (await terminal.TryAsync($"mariadb-dump {string.Join(' ', words)}")).Errors);
    }

    /// <summary>Returns what the client says without the CA file.</summary>
    private static async Task<string> VerifiesAsync(string folder, Func<string[], Task<string>> errorsOf)
    {
        await using var server = new FalseMember();
        var (file, copy) = (Path.Combine(folder, "client.cnf"), Path.Combine(folder, "copy.pem"));
        string[] words = [$"--defaults-file={file}", "-h", FalseMember.Host, "-P", $"{server.Port}", "shop"];
        ClientFile.Write(file, new("app", "secret"), rotation: 1);

        ClientFile.WriteAuthority(file, RingKey.Create("cluster").AuthorityPem);
        Assert.False(await server.GetsLoginAsync(() => errorsOf(words)));

        ClientFile.WriteAuthority(file, RingKey.Create("cluster").AuthorityPem + server.Key.AuthorityPem);
        Assert.Contains("1045", Assert.Single((await errorsOf(words)).Trim().Split('\n')), StringComparison.Ordinal);

        File.Move(Path.Combine(folder, "ca.pem"), copy);
        Assert.Contains("1045", await errorsOf([.. words, $"--ssl-ca={copy}"]), StringComparison.Ordinal);
        var missing = await errorsOf(words);
        Assert.Equal(2, server.Logins);
        return missing;
    }
}
