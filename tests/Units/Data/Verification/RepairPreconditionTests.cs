using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Support;
using MySqlHa.Verification;
using Xunit;

namespace MySqlHa.Tests.Units.Verification;

public sealed class RepairPreconditionTests
{
    [Fact]
    public async Task The_leader_refuses_a_repair_before_it_uses_a_server()
    {
        using var folder = new TemporaryDirectory();
        var view = SampleCluster.SeenByLeader;
        var verifier = new Verifier(new NodeWithoutServer(folder, view));

        var (outcome, hasChanged) = await verifier.RepairAsync(
            view.Epoch, new NodeAddress("127.0.0.1"), [new TableName("s", "t")], TestContext.Current.CancellationToken);

        Assert.Contains("only a follower", Assert.IsType<Outcome<Nothing>.Refused>(outcome).Refusal.Sentence, StringComparison.Ordinal);
        Assert.False(hasChanged);
    }

    private sealed class NodeWithoutServer(TemporaryDirectory folder, ClusterView view) : IVerifiedNode
    {
        public string MysqldDirectory => folder.File("mysqld");

        public string StateDirectory => folder.File("state");

        public string ArchiveDirectory => folder.File("archive");

        public string ErrorLog => folder.File("error.log");

        public double CheckShare => 0;

        public ServerAccess AccessTo(NodeAddress member) => ServerAccess.At(member.Host, member.MysqlPort, Cloning);

        public bool HasFixedCheckShare => true;

        public ClusterView? View => view;

        public ServerAccess Agent => throw new NotSupportedException();

        public MysqlAccount Cloning => throw new NotSupportedException();

        public CancellationToken Life => CancellationToken.None;

        public Task<OperatorAnswer> AskAsync(OperatorRequest request, CancellationToken cancellation) => throw new NotSupportedException();

        public void ReportEvent(Reason happened) => throw new NotSupportedException();

        public void ReportDefect(DataDefect defect) => throw new NotSupportedException();

        public void ReportDamageGone() => throw new NotSupportedException();

        public void ReportChecks(DataChecks checks) => throw new NotSupportedException();

        public void ReportFailure(string check, string why) => throw new NotSupportedException();
    }
}
