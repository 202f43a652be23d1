using System.Security.Cryptography.X509Certificates;
using MySqlHa.Configuration;
using MySqlHa.Runtime;
using MySqlHa.Transport;
using MySqlHa.Supervision;
using MySqlHa.Tests.Unit.Storage;
using Xunit;

namespace MySqlHa.Tests.Unit.Runtime;

/// <summary>Tests when mysqld's certificate files are regenerated.</summary>
public sealed class CertificateKeeperTests : IDisposable
{
    private static readonly RingKey Old = RingKey.Create("old");
    private static readonly RingKey New = RingKey.Create("new");

    private readonly TemporaryDirectory _directory = new();
    private readonly List<string> _members = ["10.0.0.11", "db1"];

    private string Names => _directory.File("names");

    private MysqldOptions Server => new()
    {
        Command = "mysqld", DataDirectory = _directory.File("mysql"), RunDirectory = _directory.File("run"),
        Host = "10.0.0.11", ServerId = 1, ErrorLog = _directory.File("mysqld.log"),
    };

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void They_change_with_a_new_member_and_for_nothing_else()
    {
        var keeper = Keeper(RingKeys.Of(Old));
        var first = keeper.Look(Server);
        Assert.Equal(first, keeper.Look(Server));
        Assert.Equal(first, Keeper(RingKeys.Of(Old)).Look(Server)); // the next agent

        _members.Add("10.0.0.12");
        var second = keeper.Look(Server);
        Assert.NotEqual(first, second);
        Assert.True(Shown(keeper).MatchesHostname("10.0.0.12"));
        Assert.True(Shown(keeper).MatchesHostname("localhost"));

        _ = _members.Remove("10.0.0.12");
        Assert.Equal(second, keeper.Look(Server));
        Assert.All(
            (string[])[keeper.Files.CertificateFile, keeper.Files.AuthorityFile],
            path => Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(path)));
    }

    [Fact]
    public void Names_of_the_file_are_in_them_and_a_file_that_is_wrong_takes_none_away()
    {
        var keeper = Keeper(RingKeys.Of(Old));
        File.WriteAllText(Names, "db.example.com\n");
        var text = keeper.Look(Server);
        Assert.True(Shown(keeper).MatchesHostname("db.example.com"));
        Assert.Equal("", keeper.Problem);

        File.WriteAllText(Names, "db example com\n");
        Assert.Equal(text, keeper.Look(Server));
        Assert.Contains("line 1: 'db example com' is neither", keeper.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public void Another_key_of_the_ring_comes_in_when_the_old_one_is_gone()
    {
        var keeper = Keeper(RingKeys.Of(Old));
        _ = keeper.Look(Server);
        keeper.Use(RingKeys.Of(New, Old));
        _ = keeper.Look(Server);
        Assert.True(Old.Vouches(Shown(keeper)));
        Assert.Equal(New.AuthorityPem + Old.AuthorityPem, File.ReadAllText(keeper.Files.AuthorityFile));

        keeper.Use(RingKeys.Of(New));
        _ = keeper.Look(Server);
        Assert.True(New.Vouches(Shown(keeper)));
    }

    [Fact]
    public void A_damaged_file_is_made_anew()
    {
        var keeper = Keeper(RingKeys.Of(Old));
        _ = keeper.Look(Server);
        File.WriteAllText(keeper.Files.CertificateFile, "torn");
        _ = keeper.Look(Server);
        Assert.True(Old.Vouches(Shown(keeper)));
    }

    private static X509Certificate2 Shown(CertificateKeeper keeper) =>
        X509Certificate2.CreateFromPem(File.ReadAllText(keeper.Files.CertificateFile));

    private CertificateKeeper Keeper(RingKeys keys)
    {
        if (!File.Exists(Names))
        {
            File.WriteAllText(Names, "");
        }

        var options = AgentOptionsFile.Read(
            $"listen: 10.0.0.11\ndata: {_directory.File("data")}\nring-key: /k\nclient-names: {Names}\n",
            "agent.yaml",
            new Dictionary<string, IReadOnlyList<string>>());
        return new CertificateKeeper(options, keys, () => _members);
    }
}
