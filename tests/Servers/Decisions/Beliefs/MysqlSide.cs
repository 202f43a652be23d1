using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Replication;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Servers.Beliefs;

/// <summary>Real mysqlds, and the agent's own statements.</summary>
/// <param name="movesWithBothOff">An agent that changes the source while neither replication thread runs.</param>
internal sealed class MysqlSide(TestNodes nodes, MysqldTemplate template, bool movesWithBothOff = false) : ISide, IAsyncDisposable
{
    private readonly Names _names = new();
    private readonly List<Task> _clients = [];
    private readonly Dictionary<int, DbConnection> _readers = [];
    private readonly Dictionary<int, ServerStatus> _down = []; // with the last status
    private long _row;
    private string _answer = "";

    /// <summary>Creates a table on every server without logging it, then closes each server as after a start.</summary>
    public async Task PrepareAsync() => await Task.WhenAll(Enumerable.Range(0, Course.Servers).Select(PrepareAsync));

    public async Task DoAsync(Act act)
    {
        var node = nodes[act.Node];
        _answer = "";
        switch (act.Verb)
        {
            case Verb.Write:
                _clients.Add(node.ClientDoesAsync($"INSERT INTO shop.orders VALUES ({++_row})"));
                break;
            case Verb.PrepareXa:
                var xa = ModelSide.Branch(act.Other);
                _clients.Add(node.ClientDoesAsync(
                    $"XA START '{xa}'", $"INSERT INTO shop.orders VALUES ({1000 + act.Other})", $"XA END '{xa}'", $"XA PREPARE '{xa}'"));
                break;
            case Verb.CommitXa:
                _clients.Add(node.ClientDoesAsync($"XA COMMIT '{ModelSide.Branch(act.Other)}'"));
                break;
            case Verb.Analyze:
                _clients.Add(node.ClientDoesAsync("CREATE TEMPORARY TABLE shop.report (id INT)", "ANALYZE TABLE shop.report"));
                break;
            case Verb.Lead:
                await node.LeadAsync(acknowledgements: 1);
                break;
            case Verb.Demote:
                _ = (await node.Server.DemoteAsync(TimeSpan.FromSeconds(10), CancellationToken.None)).OrThrow();
                break;
            case Verb.Follow:
                await FollowAsync(node, nodes[act.Other]);
                break;
            case Verb.Promise:
                _ = (await node.Server.PromiseAsync(TestNode.Within(40))).OrThrow();
                break;
            case Verb.StopApplier:
                await node.AgentDoesAsync(Statements.StopApplier);
                break;
            case Verb.StartApplier:
                await node.AgentDoesAsync(Statements.StartApplier);
                break;
            case Verb.Block:
                _readers[act.Node] = await node.ClientAsync();
                await _readers[act.Node].ExecuteAsync("LOCK TABLES shop.orders READ");
                break;
            case Verb.Unblock:
                await _readers[act.Node].DisposeAsync();
                break;
            case Verb.Free:
                _ = (await node.Server.FreeApplierAsync(ends: true, node.LoggedBranches, TestNode.Within(40))).OrThrow();
                break;
            case Verb.Kill:
                _down[act.Node] = await node.StatusAsync();
                await node.KillAsync();
                break;
            case Verb.Start:
                await node.StartAgainAsync();
                _ = _down.Remove(act.Node);
                break;
            case Verb.Rewind:
                _answer = await RewindAsync(node, _down[act.Node], nodes[act.Other]);
                break;
            case Verb.Configure:
                _answer = await ConfigureAsync(node, SettingChange.All[act.Other]);
                break;
            case Verb.Tear:
                Directory.GetFiles(node.Options.DataDirectory, "relay.0*").ToList().ForEach(f => File.WriteAllBytes(f, []));
                break;
            case Verb.DropRelayLog:
                _ = (await node.Server.DropRelayLogAsync(TestNode.Within(40))).OrThrow();
                break;
            case Verb.Expire:
                await ExpireAsync(node);
                break;
            case Verb.Clone:
                await KeepReceiversAsync(node, () => CloneAsync(act.Node, nodes[act.Other]));
                break;
            default:
                throw new InvalidOperationException(act.ToString());
        }
    }

    public async Task<string> DescribeAsync()
    {
        var states = new List<string>();
        for (var n = 0; n < Course.Servers; n++)
        {
            if (_down.ContainsKey(n))
            {
                states.Add($"{n}: down");
                continue;
            }

            var s = await nodes[n].StatusAsync();
            _names.Register(n, s.ServerUuid);
            states.Add($"{n}: " + new ObservedServer(
                !s.ReadOnly, s.OfflineMode, s.Executed, s.Received, s.Purged, s.Receiver.State == ReplicationState.On,
                s.Applier.State == ReplicationState.On, s.SemiSync.WaitSessions > 0, await nodes[n].PreparedAsync())
            {
                UnderWay = s.UnderWay,
                Settings = await SettingsAsync(nodes[n]),
            }.Text(_names));
        }

        var results = _clients.Select(c => c.IsCompletedSuccessfully ? "OK" : c.IsCompleted ? "lost" : "waits");
        return string.Join('\n', [.. states, $"clients: {string.Join(' ', results)}", _answer]);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var reader in _readers.Values)
        {
            await reader.DisposeAsync();
        }

        await nodes.DisposeAsync();
        await Task.WhenAll(_clients.Select(c => c.ContinueWith(ended => _ = ended.Exception, TaskScheduler.Default)));
    }

    private async Task PrepareAsync(int number)
    {
        var node = nodes[number];
        await node.LeadAsync(acknowledgements: 0);
        await node.ClientDoesAsync("SET SESSION sql_log_bin = 0", "CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)");
        _ = (await node.Server.DemoteAsync(TimeSpan.FromSeconds(10), CancellationToken.None)).OrThrow();
        await node.AgentDoesAsync(Statements.CloseToClients);
    }

    private async Task FollowAsync(TestNode node, TestNode source)
    {
        if (movesWithBothOff && (await node.StatusAsync()).Receiver.State != ReplicationState.None)
        {
            await node.AgentDoesAsync($"{Statements.StopReceiver}; {Statements.StopApplier}");
            await node.AgentDoesAsync(Statements.MoveTo(node.OrderTo(source)));
        }

        var order = node.OrderTo(source) with { ConnectTimeout = TimeSpan.FromMilliseconds(100) };
        _ = (await node.Server.FollowAsync(order, TestNode.Within(30))).OrThrow();
    }

    private async Task<string> RewindAsync(TestNode node, ServerStatus last, TestNode other)
    {
        var order = new RewindOrder(1, last.ServerUuid, last.Executed, last.Executed.Union((await other.StatusAsync()).Held));
        var archives = Path.Combine(Path.GetDirectoryName(node.Options.DataDirectory)!, "archive");
        var outcome = await BinlogRewind.RunAsync(node.Options.DataDirectory, order, archives, DateTimeOffset.UtcNow, TestNode.Within(60));
        return outcome switch
        {
            RewindOutcome.Cut cut => $"cut [{_names.Format(cut.Transactions)}]",
            RewindOutcome.Refused => "not cut",
            _ => "nothing to cut",
        };
    }

    private static async Task<string> ConfigureAsync(TestNode node, SettingChange change)
    {
        node.Options = node.Options with { Settings = change.ForNextStart(node.Options.Settings) };
        var values = new Dictionary<string, string?> { [change.Name] = change.Value };
        var outcome = (await node.Server.ApplySettingsAsync(values, TestNode.Within(30))).OrThrow();
        return SettingChange.Answer(!outcome.AtStartOnly.IsEmpty, !outcome.NotTaken.IsEmpty);
    }

    private static async Task<string> SettingsAsync(TestNode node)
    {
        await using var agent = await node.AgentAsync();
        var row = await agent.RowAsync($"SELECT @@global.{SettingChange.Live} AS live, @@global.{SettingChange.AtStart} AS at_start");
        return $"{row.Number("live")} {row.Number("at_start")}";
    }

    /// <summary>Binary log age is measured in seconds, and expired logs are purged at a rotation.</summary>
    private static async Task ExpireAsync(TestNode node)
    {
        await node.AgentDoesAsync("SET GLOBAL binlog_expire_logs_seconds = 1");
        // Logs that stay are no failure here: the comparison with the model reports them.
        var deadline = TestNode.Within(30);
        await Eventually.HoldsAsync("all logs are purged", IsOverElseRotateAsync, every: TimeSpan.FromMilliseconds(500));
        await node.AgentDoesAsync("SET GLOBAL binlog_expire_logs_seconds = DEFAULT");

        async Task<bool> IsOverElseRotateAsync()
        {
            var status = await node.StatusAsync();
            if (status.Purged.Equals(status.Executed) || deadline.IsCancellationRequested)
            {
                return true;
            }

            await node.AgentDoesAsync("FLUSH LOCAL BINARY LOGS");
            return false;
        }
    }

    /// <summary>
    /// CLONE deletes the binary logs of its recipient, and a receiver that reads them stops with error 13114. An agent starts such a
    /// receiver again; the model does both in one step.
    /// </summary>
    private async Task KeepReceiversAsync(TestNode source, Func<Task> clone)
    {
        var readers = new List<TestNode>();
        foreach (var node in Enumerable.Range(0, Course.Servers).Where(n => !_down.ContainsKey(n)).Select(n => nodes[n]))
        {
            if ((await node.StatusAsync()).Receiver is { State: ReplicationState.On } receiver
                && (receiver.SourceHost, receiver.SourcePort) == (source.Options.Host, source.Options.Port))
            {
                readers.Add(node);
            }
        }

        await clone();
        foreach (var node in readers)
        {
            if ((await node.StatusAsync()).Receiver is { State: ReplicationState.Off, ErrorNumber: 13114 })
            {
                await node.AgentDoesAsync(Statements.StartReceiver(node.OrderTo(source)));
            }
        }
    }

    /// <summary>A clone cannot finish while a commit waits on its donor. In that case the server is recreated empty.</summary>
    private async Task CloneAsync(int number, TestNode donor)
    {
        var node = nodes[number];
        var waits = (await donor.StatusAsync()).SemiSync.WaitSessions > 0;
        var account = MysqldTemplate.Accounts.Cloning;
        var order = new CloneOrder(donor.Options.Host, donor.Options.Port, account.User, account.Password);
        var outcome = await node.Server.CloneAsync(order, new Progress<CloneProgress>(), TestNode.Within(waits ? 5 : 120));
        if (outcome is Outcome<Nothing>.Done)
        {
            _ = await node.Mysqld.Exited.WaitAsync(TestNode.Within(60));
            DataDirectory.ForgetReplacedData(node.Options.DataDirectory);
            await node.StartAgainAsync();
            return;
        }

        await node.KillAsync();
        Directory.Delete(node.Options.DataDirectory, recursive: true);
        template.CopyTo(node.Options);
        await node.StartAgainAsync();
        await PrepareAsync(number);
    }
}
