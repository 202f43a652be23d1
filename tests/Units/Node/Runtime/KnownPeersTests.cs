using System.Data.Common;
using Microsoft.Extensions.Time.Testing;
using MySqlHa.Configuration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Runtime;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Units.Runtime;

/// <summary>How a node verifies the server of the first member.</summary>
public sealed class KnownPeersTests : IAsyncDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly FalseMember _server = new();
    private readonly RingKey _key = RingKey.Create("cluster");
    private readonly FakeTimeProvider _clock = new(DateTimeOffset.UtcNow);
    private ClusterView _view = SampleCluster.SeenByLeader;
    private KnownPeers _peers;

    public KnownPeersTests()
    {
        var pem = MysqldCertificate.Mint(_key, [FalseMember.Host], DateTimeOffset.UtcNow).Pem;
        var identity = MemberTrust.OfCluster(pem, RingKeys.Of(_key), FalseMember.Host);
        var members = _view.Members.Select(m => m with { Standing = MemberStanding.Voter, Certificate = "cluster", Identity = identity });
        _view = _view with { Members = [.. members] };
        Change(m => m with { Address = m.Address with { Host = FalseMember.Host, MysqlPort = _server.Port }, ReportAgeSeconds = 0 });
        _peers = Start();
    }

    private PeerCheck Check => _peers.CheckOf(_view.Members[0].Id);

    private PeerCheck Verifying => new(_peers.AuthorityFile, VerifiesAddress: true);

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _directory.Dispose();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_server_with_a_foreign_certificate_gets_no_password_of_an_agent(bool hasReported)
    {
        Change(m => hasReported ? m : m with { ReportAgeSeconds = null, Certificate = "", Identity = null });
        Assert.False(await GetsLoginAsync());
        Assert.Equal(Verifying, Check);
        Assert.Equal(_key.AuthorityPem, await File.ReadAllTextAsync(_peers.AuthorityFile));
    }

    [Fact]
    public async Task A_member_that_has_not_finished_a_change_of_the_ring_key_is_trusted_until_it_has_or_is_dead()
    {
        var identity = MemberTrust.OfCluster(_server.Pem, RingKeys.Of(_key, _server.Key), FalseMember.Host);
        Change(m => m with { Identity = identity });
        Assert.True(await GetsLoginAsync());
        Assert.True(MysqldTrustsServer());

        Change(m => m with { Liveness = MemberLiveness.Dead });
        Assert.False(MysqldTrustsServer());

        Change(m => m with { Liveness = MemberLiveness.Alive, Identity = _view.Members[1].Identity });
        Assert.False(await GetsLoginAsync());
        Assert.False(MysqldTrustsServer());
    }

    [Fact]
    public async Task An_own_certificate_is_trusted_also_after_a_restart_and_before_its_member_reports_again()
    {
        Own(_server.Pem + _server.Key.AuthorityPem);
        Assert.Equal("", _peers.Refresh());
        Assert.DoesNotContain("PRIVATE", _view.Members[0].Identity!.ToString(), StringComparison.Ordinal);

        _peers = Start();
        Change(m => m with { Certificate = "", Identity = ServerIdentity.Unknown });
        Assert.True(await GetsLoginAsync());
        Assert.True(MysqldTrustsServer());
        Assert.Equal(Verifying, Check);

        // An agent accepts no other certificate of the same authority.
        Own(MysqldCertificate.Mint(_server.Key, ["db.example.com"], DateTimeOffset.UtcNow).Pem + _server.Key.AuthorityPem);
        Assert.False(await GetsLoginAsync());
        Assert.Equal(Verifying with { VerifiesAddress = false }, Check);
    }

    [Fact]
    public async Task Replication_goes_on_where_mysqld_cannot_verify_and_the_agent_still_does()
    {
        _clock.Advance(TimeSpan.FromDays(701));
        Assert.Equal(PeerCheck.None, Check);
        Assert.False(await GetsLoginAsync());

        _clock.AdjustTime(DateTimeOffset.UtcNow);
        Own(MysqldCertificate.Mint(RingKey.Create("missing"), [FalseMember.Host], DateTimeOffset.UtcNow).Pem);
        Assert.Equal(PeerCheck.None, Check);
        Assert.False(await GetsLoginAsync());
    }

    [Fact]
    public async Task Replication_verifies_once_no_agent_is_of_the_release_without_it()
    {
        Change(m => m with { Identity = null });
        Assert.Equal(PeerCheck.None, _peers.CheckOf(_view.Members[1].Id));
        Assert.False(await GetsLoginAsync());

        Change(m => m with { Certificate = MemberView.OfOwner });
        Assert.True(await GetsLoginAsync());

        Change(m => m with { Certificate = "", Identity = ServerIdentity.Unknown });
        Assert.Equal(Verifying, _peers.CheckOf(_view.Members[1].Id));
    }

    [Fact]
    public void The_clients_CA_file_has_a_links_source_and_keeps_the_other_cluster_while_there_is_no_leader()
    {
        var (source, other) = (RingKey.Create("source").AuthorityPem, RingKey.Create("other").AuthorityPem);
        var link = new LinkRecord(new LinkSource("shop", 3306, "10.0.0.9", "", source));
        var file = new ClientAuthority(_peers, () => _view, () => link);
        _view = _view with { Standby = new(StandbyPhase.Primary, "", false, "") { OtherAuthority = other + _key.AuthorityPem } };
        Assert.Equal(_key.AuthorityPem + source + other, file.Pem());

        _view = _view with { Standby = _view.Standby with { OtherAuthority = null } };
        link = link with { Phase = LinkPhase.Ended };
        Assert.Equal(_key.AuthorityPem + other, file.Pem());
        Assert.Equal(_key.AuthorityPem, File.ReadAllText(Check.AuthorityFile));

        _view = _view with { Standby = null };
        Assert.Equal(_key.AuthorityPem, file.Pem());
    }

    private void Own(string pem) =>
        Change(m => m with { Certificate = MemberView.OfOwner, Identity = MemberTrust.OfOwner(pem, FalseMember.Host) });

    private void Change(Func<MemberView, MemberView> change) =>
        _view = _view with { Members = _view.Members.SetItem(0, change(_view.Members[0])) };

    private bool MysqldTrustsServer() => File.ReadAllText(Check.AuthorityFile).Contains(_server.Key.AuthorityPem, StringComparison.Ordinal);

    private Task<bool> GetsLoginAsync() => _server.GetsLoginAsync(async () =>
    {
        await using var connection = MysqlDriver.To(_peers.AccessTo(_view.Members[0].Address, new("clone", "secret")));
        _ = await Assert.ThrowsAnyAsync<DbException>(() => MysqlDriver.OpenAsync(connection));
    });

    private KnownPeers Start()
    {
        var options = AgentOptionsFile.Read(
            $"listen: 10.0.0.11\ndata: {_directory.File("data")}\nring-key: /k\n",
            "agent.yaml",
            new Dictionary<string, IReadOnlyList<string>>());
        return new KnownPeers(new NodeCertificate(options, RingKeys.Of(_key), () => []), () => _view, _clock);
    }
}
