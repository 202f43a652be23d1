using System.Security.Cryptography.X509Certificates;
using MySqlHa.Configuration;
using MySqlHa.Runtime;
using MySqlHa.Supervision;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Units.Runtime;

/// <summary>Tests when mysqld's certificate files are regenerated.</summary>
public sealed class NodeCertificateTests : IDisposable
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
    public void The_certificate_changes_only_if_a_member_is_added()
    {
        var keeper = Keeper(RingKeys.Of(Old));
        var first = keeper.Refresh(Server);
        Assert.Equal(first, keeper.Refresh(Server));
        Assert.Equal(first, Keeper(RingKeys.Of(Old)).Refresh(Server)); // the next agent

        _members.Add("10.0.0.12");
        var second = keeper.Refresh(Server);
        Assert.NotEqual(first, second);
        Assert.True(LoadCertificate(keeper).MatchesHostname("10.0.0.12"));
        Assert.True(LoadCertificate(keeper).MatchesHostname("localhost"));

        _ = _members.Remove("10.0.0.12");
        Assert.Equal(second, keeper.Refresh(Server));
        Assert.All(
            (string[])[keeper.Files.CertificateFile, keeper.Files.AuthorityFile],
            path => Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(path)));
    }

    [Fact]
    public void Client_names_are_included_and_an_invalid_names_file_removes_none()
    {
        var keeper = Keeper(RingKeys.Of(Old));
        File.WriteAllText(Names, "db.example.com\n");
        var text = keeper.Refresh(Server);
        Assert.True(LoadCertificate(keeper).MatchesHostname("db.example.com"));
        Assert.Equal("", keeper.Problem);

        File.WriteAllText(Names, "db example com\n");
        Assert.Equal(text, keeper.Refresh(Server));
        Assert.Contains("line 1: 'db example com' is not valid", keeper.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public void The_new_ring_key_signs_only_after_the_old_one_is_removed()
    {
        var keeper = Keeper(RingKeys.Of(Old));
        _ = keeper.Refresh(Server);
        keeper.Use(RingKeys.Of(New, Old));
        _ = keeper.Refresh(Server);
        Assert.True(Old.Vouches(LoadCertificate(keeper)));
        Assert.Equal(New.AuthorityPem + Old.AuthorityPem, File.ReadAllText(keeper.Files.AuthorityFile));

        keeper.Use(RingKeys.Of(New));
        _ = keeper.Refresh(Server);
        Assert.True(New.Vouches(LoadCertificate(keeper)));
    }

    [Fact]
    public void A_damaged_file_is_regenerated()
    {
        var keeper = Keeper(RingKeys.Of(Old));
        _ = keeper.Refresh(Server);
        File.WriteAllText(keeper.Files.CertificateFile, "torn");
        _ = keeper.Refresh(Server);
        Assert.True(Old.Vouches(LoadCertificate(keeper)));
    }

    [Fact]
    public void The_certificate_of_the_API_has_the_additional_names()
    {
        File.WriteAllText(Names, "198.51.100.7\n");
        using var certificate = Keeper(RingKeys.Of(Old)).OfApi();
        Assert.All(["198.51.100.7", "10.0.0.11", "localhost"], host => Assert.True(certificate.MatchesHostname(host), host));
    }

    private static X509Certificate2 LoadCertificate(NodeCertificate keeper) =>
        X509Certificate2.CreateFromPem(File.ReadAllText(keeper.Files.CertificateFile));

    private NodeCertificate Keeper(RingKeys keys)
    {
        if (!File.Exists(Names))
        {
            File.WriteAllText(Names, "");
        }

        var options = AgentOptionsFile.Read(
            $"listen: 10.0.0.11\ndata: {_directory.File("data")}\nring-key: /k\nclient-names: {Names}\n",
            "agent.yaml",
            new Dictionary<string, IReadOnlyList<string>>());
        return new NodeCertificate(options, keys, () => _members);
    }
}
