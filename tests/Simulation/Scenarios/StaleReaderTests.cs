using MySqlHa.Core;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;
using Xunit.Sdk;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>When the proxies close the readers of n1. The limit is the default of 30 s.</summary>
public sealed class StaleReaderTests
{
    private Script _script = new(3, seed: 1, mutation: null, verbose: false);

    [Fact]
    public void A_follower_that_is_cut_off_loses_its_own_nodes_readers_and_gets_them_back()
    {
        _script.Found();
        _script.CutControl(_script[1]);
        _script.CutData(_script[0], _script[1]);
        Write(seconds: 28);
        Assert.Empty(Closing());

        Write(seconds: 7);
        Assert.Contains(1, Closing());

        _script.Settle();
        Assert.Empty(Closing());
    }

    [Fact]
    public void A_follower_that_gets_nothing_loses_its_readers_on_every_node_but_only_when_it_lacks_something()
    {
        _script.Found();
        _script.CutData(_script[0], _script[1]);
        _script.For(60);
        Write(seconds: 28);
        Assert.Empty(Closing());

        Write(seconds: 4);
        Assert.Equal([0, 1, 2], Closing());
    }

    [Fact]
    public void Without_the_rule_such_a_follower_keeps_its_readers()
    {
        _script = new(3, seed: 1, new Mutation { Core = new NodeRules { CloseStaleReaders = false } }, verbose: false);
        _ = Assert.Throws<EqualException>(A_follower_that_gets_nothing_loses_its_readers_on_every_node_but_only_when_it_lacks_something);
        Assert.Empty(Closing());
    }

    [Fact]
    public void A_follower_that_shows_too_small_a_lag_loses_its_readers_at_each_nodes_own_limit()
    {
        _script[2].CloseLag = TimeSpan.FromSeconds(15);
        _script.Found();
        _script[1].Mysqld.ApplierStalled = true;
        Write(seconds: 13);
        Assert.Empty(Closing());

        Write(seconds: 4);
        Assert.Equal([2], Closing());
        Assert.DoesNotContain(_script[2].Core!.Routes.Readers, reader => reader.Node == _script[1].Id);
    }

    [Fact]
    public void A_follower_that_is_always_behind_by_less_than_the_limit_keeps_its_readers()
    {
        _script.Found();
        for (var turn = 0; turn < 4; turn++)
        {
            _script[1].Mysqld.ApplierStalled = true;
            Write(seconds: 25);
            Assert.Empty(Closing());
            _script[1].Mysqld.ApplierStalled = false;
            _script[1].Mysqld.Apply();
            _script.For(1);
        }
    }

    [Fact]
    public void A_follower_that_only_replicates_keeps_its_own_nodes_readers()
    {
        _script.Found();
        _script.CutControl(_script[1]);
        Write(seconds: 45);

        Assert.DoesNotContain(1, Closing());
    }

    [Fact]
    public void The_time_without_a_leader_does_not_count()
    {
        _script.Found();
        Write(seconds: 2);
        _script.Pause(true);
        Script.BreakMysqld(_script[0]);
        _script.For(60);
        Assert.DoesNotContain(_script.World.Nodes, Script.Writable);
        Assert.Empty(Closing());

        _script.Pause(false);
        _script.DemandLeader(10, _script[1], _script[2]);
        _script.For(2);
        Assert.Empty(Closing());
    }

    [Fact]
    public void Only_a_snapshot_that_was_open_at_the_limit_is_spared()
    {
        var (dump, pooled) = (new OpenRead("10.0.0.1", 40001, "12:00:00"), new OpenRead("10.0.0.1", 40002, "12:00:01"));
        _script.Found();
        _script[1].Mysqld.ApplierStalled = true;
        Reads(dump, pooled);
        Write(seconds: 32);
        Assert.All(_script.World.Nodes, node => Assert.Equal([dump, pooled], node.Core!.Routes.Stale.Single().Reads));

        Reads(dump, pooled with { Snapshot = "12:00:33" });
        Write(seconds: 2);
        OpenRead[] left = [dump, pooled with { Snapshot = null }];
        Assert.All(_script.World.Nodes, node => Assert.Equal(left, node.Core!.Routes.Stale.Single().Reads));

        void Reads(params OpenRead[] reads) => _script[1].Step(new ClientsNoted([]) { Reads = [.. reads] });
    }

    private void Write(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            _ = _script.Write(_script[0]);
            _script.For(1);
        }
    }

    /// <summary>The nodes whose proxies close readers of n1 for its lag.</summary>
    private List<int> Closing() =>
        [.. _script.World.Nodes.Where(node => node.Core!.Routes.Stale.Any(s => s.Node == _script[1].Id)).Select(node => node.Number)];
}
