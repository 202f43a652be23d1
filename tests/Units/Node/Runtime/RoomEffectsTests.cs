using MySqlHa.Administration;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Runtime;
using MySqlHa.Supervision;
using Xunit;

namespace MySqlHa.Tests.Units.Runtime;

public sealed class RoomEffectsTests
{
    private const long GiB = 1L << 30;

    /// <summary>Twenty logs of a gibibyte. Log n has transaction n.</summary>
    private static readonly BinlogSizes Logs = new([.. Enumerable.Range(1, 20).Select(n => ($"{n}", GiB, (GtidSet?)UpTo(n - 1)))]);

    /// <summary>On a disk of 80 GiB, room is scarce until 5 GiB are free, and low until 10.</summary>
    [Theory]
    [InlineData(7, 19, 0, "4")]
    [InlineData(7, 2, 0, "3")]
    [InlineData(7, 0, 0, null)]
    [InlineData(10, 19, 0, null)]
    [InlineData(2, 19, 19, "9")]
    [InlineData(2, 5, 19, "6")]
    [InlineData(2, 1, 19, "4")]
    [InlineData(2, 1, 2, "3")]
    [InlineData(5, 0, 19, null)]
    public void Logs_that_are_still_needed_are_purged_only_until_room_is_no_longer_scarce(
        long free, int needless, int byMajority, string? firstKept) =>
        Assert.Equal(firstKept, RoomEffects.FirstToKeep(Logs, new DiskSpace(free * GiB, 80 * GiB), UpTo(needless), UpTo(byMajority)));

    [Theory]
    [InlineData("copy to tmp table", 10, 0, 0, RoomEvidence.Certain)]
    [InlineData("executing", 10, 0, 50, RoomEvidence.Certain)]
    [InlineData("update", 1, 50_000, 0, RoomEvidence.Certain)]
    [InlineData("executing", 900, 0, 0, RoomEvidence.Possible)]
    [InlineData("Waiting for disk space", 900, 0, 0, RoomEvidence.Possible)]
    [InlineData("update", 5000, 3, 0, RoomEvidence.Possible)]
    [InlineData("update", 20, 3, 0, RoomEvidence.None)]
    [InlineData("User sleep", 9000, 0, 0, RoomEvidence.None)]
    [InlineData("Waiting for table metadata lock", 9000, 0, 0, RoomEvidence.None)]
    public void Short_and_waiting_statements_are_not_suspected(string state, long age, long rows, long temporaryMiB, RoomEvidence evidence)
    {
        var session = new ServerSession(7, "app@host", "SELECT ?", age, KeepsWritable: false);
        var user = new DiskUser(session, HasStatement: true, state, "RUNNING", rows, age, temporaryMiB << 20);
        Assert.Equal(evidence, RoomEffects.UserOf(user, writesFast: false).Evidence);
    }

    [Theory]
    [InlineData(80, false, 8192, true)]
    [InlineData(80, false, 100, false)]
    [InlineData(80, true, 8192, false)]
    [InlineData(2, false, 8192, false)]
    public async Task A_statement_that_writes_to_files_fast_is_a_certain_cause_before_it_is_long(
        long age, bool sendsRows, long kibibytes, bool isCause)
    {
        var session = new ServerSession(7, "app@host", "INSERT ?", age, KeepsWritable: false);
        var user = new DiskUser(session, HasStatement: true, "executing", "RUNNING", 9, age, 0) { Thread = 44, SendsRows = sendsRows };
        var counter = 1L << 40;
        var fast = await FastWriters.AmongAsync([user], _ => counter += kibibytes << 10, TestContext.Current.CancellationToken);

        var found = RoomEffects.UserOf(user, fast.Contains(session.Id));
        Assert.Equal((isCause ? RoomEvidence.Certain : RoomEvidence.None, isCause), (found.Evidence, found.HasStatement));
    }

    private static GtidSet UpTo(int last) => last == 0 ? GtidSet.Empty : GtidSet.Parse($"11111111-aaaa-11ef-8000-000000000001:1-{last}");
}
