using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Cli;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Backups;
using Xunit;

namespace MySqlHa.Tests.Units.Backups.Following;

/// <summary>The cluster a is the primary at first, b from second 100 on after the loss of a, and a again from second 200 on.</summary>
public sealed class RestoreOriginTests : IAsyncLifetime
{
    private static readonly DateTimeOffset Zero = PrimaryLog.Start.Until;
    private readonly MemoryStorage _storage = MemoryStorage.Make();
    private readonly BackupVault _a;
    private readonly StringWriter _notes = new();

    public RestoreOriginTests() => _a = new BackupVault(_storage, new BackupKeys([BackupKey.Make()]), "a");

    public async ValueTask InitializeAsync()
    {
        var log = new PrimaryLog();
        for (var second = 1; second <= 52; second++)
        {
            log.Add(second);
            await PrimaryLog.WriteAsync(_a, log.Objects[^1]);
        }

        var lost = new Promotion("a", Planned: false, At(100)) { Applied = At(49), IsExact = true };
        PrimaryTerm[] turns =
        [
            new(1, "a"),
            new(2, "b") { Generation = 1, Promotion = lost },
            new(3, "b") { Generation = 1, Promotion = lost, Stage = PrimaryTermStage.Released },
            new(4, "a") { Generation = 2, Promotion = new Promotion("b", Planned: true, At(200)) },
        ];
        foreach (var turn in turns)
        {
            _ = await PrimaryTermLog.AppendAsync(_a, turn, default);
        }

        await new NoteBoard().PostAsync(_a.Of("b"), new ClusterNote("a", DateTimeOffset.UtcNow), default);
        _ = await MadeUpBackups.CopyAsync(_a, Zero, GtidSet.Empty, parts: 1);
        _ = await MadeUpBackups.CopyAsync(_a.Of("b"), Zero, GtidSet.Empty, parts: 1);
    }

    public ValueTask DisposeAsync() => _notes.DisposeAsync();

    [Theory]
    [InlineData("a", 20, "a", false)]
    [InlineData("b", 20, "a", false)]
    [InlineData("b", 70, "a", true)]
    [InlineData("a", 100, "b", false)]
    [InlineData("a", 199, "b", false)]
    [InlineData("b", 200, "a", false)]
    public async Task A_time_is_restored_from_the_primary_of_that_time(string found, int second, string chosen, bool isWholeArchive)
    {
        var origin = await ChooseAsync(found, isNamed: false, second);

        Assert.Equal((chosen, isWholeArchive), (origin.Vault.Cluster, origin.Point is RestorePoint.Latest));
        Assert.Equal(found != chosen, $"{_notes}".Contains($"was cluster {chosen}, so its backups are used", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_named_cluster_is_used_with_a_warning_that_names_the_right_one()
    {
        Assert.Equal("a", (await ChooseAsync("a", isNamed: true, 150)).Vault.Cluster);
        Assert.Contains("may lack commits from before that time; --cluster b has them all", $"{_notes}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_time_whose_primary_has_no_backups_is_restored_only_from_a_named_cluster()
    {
        var copies = $"b/{ObjectNames.Copies}";
        foreach (var name in _storage.Objects.Keys.Where(name => name.StartsWith(copies, StringComparison.Ordinal)).ToList())
        {
            _ = _storage.Objects.Remove(name, out _);
        }

        var refusal = await Assert.ThrowsAsync<ClientException>(() => ChooseAsync("a", isNamed: false, 150));

        Assert.Contains("which has no backups here; choose another time, or pass --cluster a", refusal.Message, StringComparison.Ordinal);
        Assert.Equal("a", (await ChooseAsync("a", isNamed: true, 150)).Vault.Cluster);
    }

    [Fact]
    public async Task With_a_damaged_turn_the_operator_has_to_name_the_cluster()
    {
        _storage.Objects[$"a/{ObjectNames.Turn(3)}"][^1] ^= 1;

        var refusal = await Assert.ThrowsAsync<ClientException>(() => ChooseAsync("a", isNamed: false, 150));

        Assert.EndsWith("name it with --cluster", refusal.Message, StringComparison.Ordinal);
        Assert.Equal("b", (await ChooseAsync("b", isNamed: true, 150)).Vault.Cluster);
    }

    private static ArchivePosition At(int second) => PrimaryLog.Start with { Until = Zero.AddSeconds(second) };

    private Task<RestoreOrigin> ChooseAsync(string cluster, bool isNamed, int second) =>
        RestoreOrigin.ChooseAsync(_a.Of(cluster), isNamed, new RestorePoint.AtTime(Zero.AddSeconds(second)), _notes, default);
}
