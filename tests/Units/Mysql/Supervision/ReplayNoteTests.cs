using MySqlHa.Model;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.Fuzz;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Supervision;

/// <summary>R24: the note and the block in auto.cnf.</summary>
public sealed class ReplayNoteTests : IDisposable
{
    private const string Uuid = "11111111-aaaa-11ef-8000-000000000001";
    private const string Original = $"[auto]\nserver-uuid={Uuid}\n";

    private readonly TemporaryDirectory _root = new();
    private readonly ReplayNote _note;

    public ReplayNoteTests()
    {
        _ = Directory.CreateDirectory(Data);
        File.WriteAllText(AutoCnf, Original);
        _note = new ReplayNote(Data);
        _note.Write();
    }

    private string Data => _root.File("data");

    private string AutoCnf => Path.Combine(Data, "auto.cnf");

    public void Dispose()
    {
        _note.Dispose();
        _root.Dispose();
    }

    [Fact]
    public void The_block_hides_the_uuid_from_released_agents_until_the_note_is_removed()
    {
        _note.Write();
        Assert.Equal((true, true), (_note.Exists, _note.BlocksStart));
        Assert.Equal(Uuid, DataDirectory.ServerUuid(Data));
        Assert.DoesNotContain("server-uuid=", File.ReadAllText(AutoCnf), StringComparison.Ordinal);

        _note.Remove();
        _note.Remove();
        Assert.Equal((false, false), (_note.Exists, _note.BlocksStart));
        Assert.Equal(Original, File.ReadAllText(AutoCnf));
    }

    [Fact]
    public void A_forgotten_uuid_leaves_the_block_and_does_not_come_back()
    {
        DataDirectory.ForgetServerUuid(Data);
        RequireBlockWithoutUuid();
    }

    [Fact]
    public async Task A_rewind_leaves_the_block_and_a_log_that_can_be_replayed()
    {
        var source = Guid.Parse(Uuid);
        var log = new LogWriter().Head(source, 1).Rows(source, 2).Rows(source, 3);
        await File.WriteAllBytesAsync(Path.Combine(Data, "binlog.000001"), log.ToBytes());
        await File.WriteAllTextAsync(Path.Combine(Data, "binlog.index"), "./binlog.000001\n");
        await File.WriteAllBytesAsync(Path.Combine(Data, "ibdata1"), new byte[64]);
        var order = new RewindOrder(7, Uuid, Began: GtidSet.Of(Uuid, 1), Keep: GtidSet.Of(Uuid, 1, 2));

        var outcome = await BinlogRewind.RunAsync(Data, order, _root.File("archives"), DateTimeOffset.UnixEpoch, CancellationToken.None);
        Assert.Equal(GtidSet.Of(Uuid, 3), Assert.IsType<RewindOutcome.Cut>(outcome).Transactions);
        Assert.Equal(2, Assert.Single(new ReplayLog(Data).Read()).Number);
        RequireBlockWithoutUuid();
    }

    [Fact]
    public void Only_the_writer_of_the_note_trusts_the_cache_and_only_once()
    {
        using var ofNextAgent = new ReplayNote(Data);
        Assert.False(ofNextAgent.TrySyncCache());
        Assert.True(_note.TrySyncCache());
        Assert.False(_note.TrySyncCache());
    }

    [Fact]
    public void The_cache_is_not_trusted_after_the_directory_was_replaced_by_a_copy()
    {
        Directory.Move(Data, _root.File("former"));
        _ = new ProgramCall("cp", "-a", _root.File("former"), Data).Run();
        Assert.False(_note.TrySyncCache());
        Assert.Equal((true, true), (_note.Exists, _note.BlocksStart));
    }

    private void RequireBlockWithoutUuid()
    {
        Assert.Equal((true, true), (_note.Exists, _note.BlocksStart));
        Assert.Null(DataDirectory.ServerUuid(Data));
        _note.Remove();
        Assert.False(File.Exists(AutoCnf));
    }
}
