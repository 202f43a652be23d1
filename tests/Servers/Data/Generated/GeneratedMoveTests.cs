using System.Diagnostics;
using System.Text;
using MySqlHa.Backups;
using MySqlHa.Connections;
using MySqlHa.Importing;
using MySqlHa.Model;
using MySqlHa.Tables;
using MySqlHa.Tests.Fixtures.Links;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Backups.Restoring;
using MySqlHa.Tests.Servers.Backups.Undoing;
using MySqlHa.Tests.Servers.Linking;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Generated;

/// <summary>Sends generated schemas through link, import, repair, restore-schema and undo. Plain queries judge the results.</summary>
public sealed class GeneratedMoveTests(MysqldTemplate template, ITestOutputHelper output) : IClassFixture<MysqldTemplate>
{
    private readonly List<string> _faults = [];
    private readonly Dictionary<GeneratedSchema, List<string>> _expected = [];
    private List<GeneratedSchema> _schemas = [];
    private ArchivedServer _leader = null!;

    private ServerAccess Application => AccessOf(MysqldTemplate.Accounts.Application!);

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public Task Generated_schemas_move_exactly_or_are_refused() => MoveAsync(Enumerable.Range(0, 12));

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Hundreds_of_generated_schemas_do_so_too()
    {
        var count = Scale.Number("TEST_SCHEMAS") ?? Scale.Of(nightly: 200, soak: 1000);
        foreach (var (round, seeds) in Enumerable.Range(Scale.Seed % 20_000 * 10_000, count).Chunk(50).Index())
        {
            await MoveAsync(seeds, round % 2 == 1 ? Programs.Mysql80 : null);
        }
    }

    private static async Task RunAsync(string script, params string[] login)
    {
        var (_, _, errors) = await new ProgramCall(MysqldOnThisMachine.Mysql, ["--no-defaults", "--comments", "--force", .. login])
        {
            Input = script,
            InputEncoding = Encoding.Latin1,
        }.TryAsync();
        Assert.False(errors.Contains("ERROR", StringComparison.Ordinal), errors);
    }

    private ServerAccess AccessOf(MysqlAccount account) => ServerAccess.At(_leader.Node.Options.Host, _leader.Node.Options.Port, account);

    private async Task MoveAsync(IEnumerable<int> seeds, string? sourceProgram = null)
    {
        _schemas = [.. seeds.Select(seed => new GeneratedSchema(seed))];
        await TimedAsync("link", () => LinkAsync(sourceProgram ?? MysqldOnThisMachine.Mysqld));
        Assert.True(_schemas.TrueForAll(_expected.ContainsKey), string.Join('\n', _faults));
        await using var leader = _leader = await ArchivedServer.StartAsync(template, 151);
        await TimedAsync("import", ImportAsync);
        await TimedAsync("repair", RepairAsync);
        await TimedAsync("restore-schema", RestoreAsync);
        await TimedAsync("undo", UndoAsync);
        Assert.True(_faults.Count == 0, string.Join('\n', _faults));
    }

    private async Task TimedAsync(string path, Func<Task> move)
    {
        var watch = Stopwatch.StartNew();
        await NoteFailureAsync(path, move);
        output.WriteLine($"{path} of {_schemas[0].Name} to {_schemas[^1].Name}: {watch.Elapsed.TotalSeconds:0} s");
    }

    private async Task NoteFailureAsync(string what, Func<Task> work)
    {
        if (await Record.ExceptionAsync(work) is { } failure)
        {
            _faults.Add($"{what}: {failure.Message}");
        }
    }

    private void Compare(string what, List<string> expected, List<string> actual)
    {
        if (!expected.SequenceEqual(actual))
        {
            _faults.Add($"{what}: expected [{expected.Except(actual).FirstOrDefault()}], got [{actual.Except(expected).FirstOrDefault()}]");
        }
    }

    private async Task JudgeAsync(string path, TestNode server, string suffix = "")
    {
        await using var judge = new Judge(await server.ClientAsync());
        foreach (var schema in _schemas)
        {
            var what = $"{path} {schema.Name}";
            await NoteFailureAsync(what, async () => Compare(what, _expected[schema], await judge.ReadAsync(schema.Name + suffix)));
        }
    }

    /// <summary>A third of the histories runs before the copy, a third during it, and a third afterwards.</summary>
    private async Task LinkAsync(string sourceProgram)
    {
        await using var source = new OldServer { BindAddress = template.NodeOptions(153).Host };
        await source.StartAsync(sourceProgram, isRds: false, gtids: false);
        await using var cluster = await TestNode.StartAsync(template, 152);
        await cluster.LeadAsync(0);
        using var link = new LinkedServer(cluster, source);
        var histories = _schemas.Index().ToLookup(schema => schema.Index % 3, schema => schema.Item.History);
        await OnSourceAsync(_schemas.Select(schema => schema.Beginning).Concat(histories[0]));
        Assert.Empty((await link.StartAsync()).Obstacles);
        var meanwhile = OnSourceAsync(histories[1].Select(history => $"DO SLEEP(0.3);\n{history}"));
        await NoteFailureAsync("link", () => Task.WhenAll(link.CopyAsync(), meanwhile));
        await OnSourceAsync(histories[2]);
        await using var judge = new Judge(await source.ConnectAsync());
        foreach (var schema in _schemas)
        {
            _expected[schema] = await judge.ReadAsync(schema.Name);
        }

        _faults.AddRange(await link.FollowAsync() is { } problem ? [$"link: {problem}"] : []);
        await JudgeAsync("link", cluster);

        Task OnSourceAsync(IEnumerable<string> scripts) =>
            RunAsync(string.Concat(scripts), $"-h{source.BindAddress}", "-uadmin", $"-p{OldServer.Password}");
    }

    private async Task ImportAsync()
    {
        using var folder = new TemporaryDirectory();
        await File.WriteAllTextAsync(folder.File("all"), string.Concat(_schemas.Select(s => s.Beginning + s.History)), Encoding.Latin1);
        using var dump = DumpSource.Open(folder.File("all"));
        var import = new DumpImport(dump, null, _ => Task.FromResult<ServerAccess?>(Application));
        var obstacle = (await import.CheckAsync(default)).Obstacles.First;
        Assert.True(obstacle is null, $"{obstacle}");
        await import.LoadAsync(mayOverwrite: false, default);
        await JudgeAsync("import", _leader.Node);
    }

    private async Task RepairAsync()
    {
        await using var follower = await TestNode.StartAsync(template, 152);
        var leader = AccessOf(MysqldTemplate.Accounts.Cloning);
        var local = TestNode.Access(follower.Options);
        _ = await follower.FollowAsync(_leader.Node);
        var written = (await _leader.Node.StatusAsync()).Executed;
        var applied = await follower.UntilAsync("all is applied", s => s.Executed.Contains(written) || s.Applier.ErrorNumber > 0, 300);
        Assert.True(applied.Applier.ErrorNumber == 0, applied.Applier.ErrorText);
        _faults.AddRange((await DefectsAsync()).Select(defect => $"compare: {defect.What}"));
        await follower.AgentDoesAsync("SET sql_log_bin = 0, foreign_key_checks = 0, sql_mode = '', GLOBAL super_read_only = 0;"
            + $" {string.Join("; ", _schemas.Select(schema => schema.Damage))}; SET GLOBAL super_read_only = 1");
        var defects = await DefectsAsync();
        _faults.AddRange(defects.Where(defect => defect.NeedsClone).Select(defect => $"repair needs a clone: {defect.What}"));
        var repair = new TableRepair(leader, local, _ => Task.CompletedTask, TestNode.Within(600));
        var outcome = await repair.RunAsync(defects.SelectMany(defect => defect.Tables));
        Assert.True(outcome is Outcome<Nothing>.Done, ServerCalls.Sentence(outcome));
        await JudgeAsync("repair", follower);

        async Task<List<DataDefect>> DefectsAsync()
        {
            await using var comparer = new LiveComparer(leader, local, TestNode.Within(600));
            var found = new List<DataDefect?>();
            foreach (var what in await comparer.ObjectsAsync(null, null))
            {
                var verdict = await comparer.CompareAsync(what);
                Assert.Null(verdict.WhyNotCompared);
                found.Add(verdict.Defect);
            }

            return [.. found.OfType<DataDefect>()];
        }
    }

    private async Task RestoreAsync()
    {
        _ = await _leader.ArchiveAsync();
        var progress = new Progress<RestoreProgress>();
        var within = TestNode.Within(900);
        var run = new RestoreRun(new ArchiveReader(_leader.Vault()), MysqldOnThisMachine.Mysqld, Path.Combine(_leader.Restored, "all"));
        await run.VisitAsync(await _leader.PlanAsync("latest"), async restored =>
        {
            foreach (var name in _schemas.Select(schema => schema.Name))
            {
                var restore = new SchemaRestore(
                    new SchemaOrder(name, [], $"{name}_back"), _ => Task.FromResult<ServerAccess?>(Application), progress);
                await NoteFailureAsync($"restore-schema {name}", () => restore.RunAsync(restored, "data", within));
            }
        }, progress, within);
        await JudgeAsync("restore-schema", _leader.Node, "_back");
    }

    private async Task UndoAsync()
    {
        await using var judge = new Judge(await _leader.Node.ClientAsync());
        var undone = 0;
        foreach (var schema in _schemas)
        {
            var before = await judge.ReadAsync(schema.Name, onlyRows: true);
            var gtid = await CommitAsync(schema.Mistake);
            var wrong = await judge.ReadAsync(schema.Name, onlyRows: true);
            _ = await CommitAsync(schema.AfterMistake);
            var later = await judge.ReadAsync(schema.Name, onlyRows: true);
            var isUndone = !gtid.IsEmpty && await TryUndoAsync(gtid);
            var expected = isUndone ? later.Except(wrong.Except(before)).Concat(before.Except(wrong)) : later;
            Compare($"undo {schema.Name}", [.. expected.Order(StringComparer.Ordinal)], await judge.ReadAsync(schema.Name, onlyRows: true));
            undone += isUndone ? 1 : 0;
        }

        Assert.True(undone > _schemas.Count / 10, $"only {undone} transactions were reversed");
    }

    private async Task<GtidSet> CommitAsync(string script)
    {
        var before = await _leader.ArchiveAsync();
        await RunAsync(script, $"-h{_leader.Node.Options.Host}", $"-u{Application.User}", $"-p{Application.Password}");
        return (await _leader.ArchiveAsync()).Minus(before);
    }

    private async Task<bool> TryUndoAsync(GtidSet gtid)
    {
        try
        {
            _ = await _leader.UndoAsync(new(gtid) { SkipsChanged = true });
            return true;
        }
        catch (NotReversibleException)
        {
            return false;
        }
    }
}
