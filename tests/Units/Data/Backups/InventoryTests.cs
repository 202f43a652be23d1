using System.Collections.Immutable;
using Microsoft.Extensions.Logging.Abstractions;
using MySqlHa.Backups;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Backups;

/// <summary>Named copies, and backups that vanish: a node's survey and the commands, on a folder.</summary>
[Collection(CommandLineRun.Collection)]
public sealed class InventoryTests : IAsyncLifetime
{
    private static readonly string Cluster = new('a', 32);
    private readonly DateTimeOffset _now = DateTimeOffset.UtcNow.AddMinutes(-1);
    private readonly TemporaryDirectory _home = new();
    private readonly Node _node = new();
    private readonly BackupSettings _settings;
    private readonly OpenBackups _backups;
    private BackupSurveying _surveying;

    public InventoryTests()
    {
        BackupKeyFile.Create(_home.File("key"), new BackupKeys([BackupKey.Make()]));
        _settings = new BackupSettings(BackupAddress.Parse(Directory.CreateDirectory(Folder).FullName), _home.File("key"));
        _backups = new OpenBackups(_settings, _node);
        _surveying = NewAgent();
    }

    private string Folder => _home.File("backups");

    private BackupVault Vault => _backups.Vault!;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _backups.DisposeAsync();
        _home.Dispose();
    }

    [Fact]
    public async Task A_deleted_copy_is_a_problem_from_the_next_round_and_after_a_restart_until_it_is_back()
    {
        var ids = await HourlyArchive.WriteAsync(Vault, days: 2, _now);
        Assert.Equal(("", ""), (await ProblemAsync(), await ProblemAsync()));

        Directory.Move(PathOf($"base/{ids[0]}"), _home.File("away"));

        Assert.StartsWith($"the base copy {ids[0]} was deleted", await ProblemAsync(), StringComparison.Ordinal);
        Assert.Contains(ids[0], await ProblemAsync(NewAgent()), StringComparison.Ordinal);
        Assert.Contains($"note:   the base copy {ids[0]} was", (await RunAsync("backup list")).Output, StringComparison.Ordinal);
        Directory.Move(_home.File("away"), PathOf($"base/{ids[0]}"));
        Assert.Equal("", await ProblemAsync());
    }

    /// <summary>The first copy has the hours up to 24. Deleting the oldest objects leaves no hole, only a later beginning.</summary>
    [Theory]
    [InlineData(30, 30, 0)]
    [InlineData(1, 30, 0)]
    [InlineData(60, 60, 1)]
    [InlineData(1, 23, null)]
    public async Task Deleted_log_objects_are_a_problem_until_it_is_accepted_if_a_copy_needs_them(int first, int last, int? copy)
    {
        var ids = await HourlyArchive.WriteAsync(Vault, days: 3, _now);
        Assert.Equal("", await ProblemAsync());

        for (var number = first; number <= last; number++)
        {
            await Vault.DeleteAsync(ObjectNames.Log(1, number), default);
        }

        var expected = copy is { } index ? $"the log after the base copy {ids[index]} was deleted or damaged before its time" : "";
        Assert.Equal(expected, (await ProblemAsync(NewAgent())).Split(';')[0]);
        (await RunAsync("backup accept-loss")).Expect(0);
        Assert.Equal("", await ProblemAsync());
    }

    [Fact]
    public async Task Transactions_that_were_never_archived_have_not_vanished()
    {
        _ = await HourlyArchive.WriteAsync(Vault, days: 1, _now);
        Assert.Equal("", await ProblemAsync());

        await HourlyArchive.WriteLogAsync(Vault, 25, _now, lost: 3);
        _ = await MadeUpBackups.CopyAsync(Vault, _now.AddSeconds(5), HourlyArchive.UpTo(28), parts: 1);

        Assert.Equal("", await ProblemAsync());
    }

    [Fact]
    public async Task The_deletion_of_everything_is_noticed_although_the_inventory_goes_too()
    {
        var ids = await HourlyArchive.WriteAsync(Vault, days: 2, _now);
        _ = await ProblemAsync();

        Directory.Delete(PathOf(""), recursive: true);

        Assert.Matches($"{ids[0]} was deleted.* names 1 more", await ProblemAsync());
        Assert.Contains(ids[0], await ProblemAsync(NewAgent()), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Retirement_is_no_loss_and_spares_a_named_copy_until_its_time_or_its_deletion()
    {
        var ids = await HourlyArchive.WriteAsync(Vault, days: 13, _now);
        await NameAsync(ids[0], "release-4.2", null);
        await NameAsync(ids[1], "expired", _now.AddDays(-2));
        await NameAsync(ids[2], "audit", _now.AddDays(300));

        Assert.Equal(("", ""), (await ProblemAsync(), await ProblemAsync()));

        Assert.Equal([ids[0], ids[2], .. ids[4..]], await BaseCopies.IdsAsync(Vault, default));
        var plan = await RunAsync("restore --dry-run --to release-4.2");
        plan.Expect(0);
        Assert.Contains(ids[0], plan.Output, StringComparison.Ordinal);
        Assert.Matches($"{ids[0]} .* as release-4.2, until it is deleted", (await RunAsync("backup list")).Output);

        (await RunAsync("backup delete release-4.2 --yes")).Expect(0);
        Directory.Delete(PathOf($"base/{ids[2]}"), recursive: true);

        Assert.StartsWith($"the base copy {ids[2]} (audit) was deleted", await ProblemAsync(), StringComparison.Ordinal);
        Assert.DoesNotContain("more", await ProblemAsync(), StringComparison.Ordinal);
        Assert.Equal(ids[4..], await BaseCopies.IdsAsync(Vault, default));
        Assert.Equal([ids[2], .. ids[4..]], (await Inventory.ReadAsync(Vault, default)).Ids);
    }

    [Theory]
    [InlineData("backup delete audit", 4, "pass --yes")]
    [InlineData("backup delete audi --yes", 4, "has the name 'audi'; use one of audit")]
    [InlineData("backup delete ../audit --yes", 2, "is not allowed; use up to 64 letters")]
    [InlineData("restore --dry-run --to yesterday", 4, "has the name 'yesterday'; use one of audit")]
    [InlineData("restore --dry-run --to audit --before", 2, "a base copy is not a transaction")]
    [InlineData("backup list --as-stored-at now", 2, "applies only to a bucket")]
    [InlineData("backup list --as-stored-at 2999-01-01T00:00Z", 2, "is in the future")]
    [InlineData("backup delete audit --yes --as-stored-at now", 2, "--as-stored-at")]
    public async Task A_wrong_command_is_refused_and_the_name_stays(string command, int exit, string said)
    {
        var id = await MadeUpBackups.CopyAsync(Vault, _now, GtidSet.Empty, parts: 1);
        await NameAsync(id, "audit", null);

        var run = await RunAsync(command);

        run.Expect(exit);
        Assert.Contains(said, run.Error, StringComparison.Ordinal);
        Assert.Equal([id], (await Inventory.ReadAsync(Vault, default)).Find("audit"));
    }

    [Fact]
    public async Task Another_key_changes_no_name_and_a_name_that_it_wrote_restores_nothing()
    {
        var id = await MadeUpBackups.CopyAsync(Vault, _now, GtidSet.Empty, parts: 1);
        await using var storage = _settings.Open();
        var other = new BackupVault(storage, new BackupKeys([BackupKey.Make()]), Cluster);
        await other.WriteAsync(Inventory.ObjectOf(id, new CopyName("theirs", null).Entry), default, default);

        (await RunAsync("backup delete theirs --yes")).Expect(4);
        (await RunAsync("restore --dry-run --to theirs")).Expect(1);
    }

    [Fact]
    public async Task The_list_has_the_rule_that_keeps_each_copy_longest()
    {
        var ids = await HourlyArchive.WriteAsync(Vault, days: 5, new DateTimeOffset(2026, 6, 10, 0, 0, 0, TimeSpan.Zero));
        await NameAsync(ids[3], "long", new DateTimeOffset(2027, 1, 1, 0, 0, 0, TimeSpan.Zero));

        var view = await BackupListing.ReadAsync(Vault, _settings with { Rule = new KeepRule(Weeks: 2, Months: 1) }, default);

        // The copies are from Saturday, 6 June, and the following days.
        Assert.Equal(
            ["monthly 2026-08-01", "point-in-time 2026-06-15", "weekly 2026-06-29", "name 2027-01-01"],
            view.Copies.Reverse().SkipLast(1).Select(copy => FormattableString.Invariant($"{copy.KeptFor} {copy.KeptUntil:yyyy-MM-dd}")));
    }

    private string PathOf(string name) => Path.Combine(Folder, Cluster, name);

    private Task NameAsync(string id, string name, DateTimeOffset? until) =>
        Vault.WriteAsync(Inventory.ObjectOf(id, new CopyName(name, until).Entry), default, default);

    private BackupSurveying NewAgent() => new(_settings, _backups, _node, new BackupConditions(_node), _ => { }, NullLogger.Instance);

    /// <summary>Runs one round of the job, and returns the node's problem.</summary>
    private async Task<string> ProblemAsync(BackupSurveying? restarted = null)
    {
        _surveying = restarted ?? _surveying;
        await _surveying.CheckAsync(default);
        return _node.Problem;
    }

    private Task<CommandLineRun> RunAsync(string command) =>
        CommandLineRun.OfAsync([.. command.Split(' '), "--backups", Folder, "--key", _settings.Key]);

    /// <summary>The follower that surveys. It has no server.</summary>
    private sealed class Node : IBackupNode
    {
        public string Problem { get; private set; } = "";

        public ClusterView View { get; } =
            SampleCluster.SeenByFollower with { ClusterId = Cluster, Self = CopyDuty.Copier(SampleCluster.SeenByFollower)!.Value };

        public string Name => "db3";

        public BackupSettings? Backup => null;

        public string Data => throw new NotSupportedException();

        public string MysqldDirectory => throw new NotSupportedException();

        public TimeSpan Heartbeat => throw new NotSupportedException();

        public StandbyRecord? Standby => null;

        public MysqldOptions Mysqld => throw new NotSupportedException();

        public SettingsRecord Record => throw new NotSupportedException();

        public ServerAccess Agent => throw new NotSupportedException();

        public MysqlAccount Cloning => throw new NotSupportedException();

        public CancellationToken Life => default;

        public CancellationToken AgentEnded => default;

        public Func<GtidSet, bool> HasNumbered => throw new NotSupportedException();

        public ILeaderStopWords StopWords => throw new NotSupportedException();

        public Func<CancellationToken, Task<ImmutableArray<TableStopWords>>> LackingStopWords => throw new NotSupportedException();

        public bool LeaseRuns() => false;

        public void ReportEvent(Reason happened)
        {
        }

        public void ReportActivity(string activity)
        {
        }

        public void ReportConditions(string problem, string gap, BackupsStatus? status) => Problem = problem;
    }
}
