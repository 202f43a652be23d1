using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using MySqlHa.Tests.Simulator;
using Xunit;

namespace MySqlHa.Tests.Simulation;

/// <summary>Runs seeds in order on all cores, until all are done or the time limit is reached.</summary>
/// <param name="first">The first seed.</param>
/// <param name="seeds">The number of seeds to run.</param>
/// <param name="limit">No seed starts after this time.</param>
/// <param name="report">Receives progress lines and, at once, each failing seed. Called from any thread.</param>
internal sealed class Campaign(int first, int seeds, TimeSpan limit, Action<string> report)
{
    private static readonly TimeSpan ProgressEvery = TimeSpan.FromSeconds(5);
    private readonly ConcurrentDictionary<int, string> _failures = new();
    private readonly Lock _gate = new();
    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private TimeSpan _nextProgress = ProgressEvery;
    private int _next = -1;

    /// <summary>The distance from one seed to the next.</summary>
    public int Step { get; init; } = 1;

    /// <summary>How many seeds ran to their end.</summary>
    public int Ran { get; private set; }

    public Tally Tally { get; } = new();

    /// <summary>Receives each finished run with its seed, from any thread.</summary>
    public Action<int, World>? Played { get; init; }

    /// <summary>Each failing seed, with the command to replay it.</summary>
    public IReadOnlyList<string> Failures => [.. _failures.OrderBy(f => f.Key).Select(f => f.Value)];

    /// <summary>Blocks until the campaign has finished.</summary>
    public void Run()
    {
        var workers = Enumerable.Range(0, Environment.ProcessorCount)
            .Select(_ => Task.Factory.StartNew(Work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default));
        Task.WaitAll([.. workers]);
    }

    /// <summary>The number of seeds run, their event counts and their failures.</summary>
    public string Summary()
    {
        var (ran, took) = (Ran, _watch.Elapsed.TotalSeconds);
        var head = string.Create(
            CultureInfo.InvariantCulture,
            $"{ran:N0} of {seeds:N0} seeds (from {first} on) in {took:0} s, {ran / took:0.0} a second; {_failures.Count} failed");
        return string.Join('\n', [head, .. Tally.Lines(), .. Failures]);
    }

    /// <summary>Asserts that no seed failed, and that the runs had failovers and writes.</summary>
    public void AssertPassed()
    {
        var failures = Failures;
        Assert.True(failures.Count == 0, string.Join('\n', failures.Take(20)) + $"\n{failures.Count} of {Ran} seeds");
        var idle = Tally["promotions"] <= Ran || Tally["rows acknowledged"] <= Ran * 20L;
        Assert.False(idle, "the runs had too few promotions or commits to test anything");
    }

    private void Work()
    {
        while (_watch.Elapsed < limit && Interlocked.Increment(ref _next) is var index && index < seeds)
        {
            var seed = first + (index * Step);
            World? world = null;
            try
            {
                world = RandomRun.Run(seed);
                Played?.Invoke(seed, world);
                if (world.Checkers.Violation is { } violation)
                {
                    Fail(seed, violation);
                }
            }
            catch (Exception e)
            {
                Fail(seed, $"{e.GetType().Name}: {e.Message}");
            }

            RecordRun(world);
        }
    }

    private void Fail(int seed, string why)
    {
        _failures[seed] = $"seed {seed}: {why}   (replay: SIM_SEED={seed} ./test A_seed_can_be_replayed)";
        report(_failures[seed]);
    }

    private void RecordRun(World? world)
    {
        lock (_gate)
        {
            Ran++;
            if (world is not null)
            {
                Tally.Add(world.Tally);
                Tally.Count("steps of agents", world.Steps);
                Tally.Count("rows acknowledged", world.Checkers.AcknowledgedCount);
                Tally.Count("promotions", world.Checkers.Promotions);
                Tally.Count("clones", world.Nodes.Sum(n => (long)n.Mysqld.Clones));
            }

            if (_watch.Elapsed >= _nextProgress)
            {
                _nextProgress = _watch.Elapsed + ProgressEvery;
                report(Progress());
            }
        }
    }

    private string Progress()
    {
        var rate = Ran / _watch.Elapsed.TotalSeconds;
        var left = TimeSpan.FromSeconds((seeds - Ran) / rate);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{Ran:N0} of {seeds:N0} seeds, {rate:0.0} a second, {_failures.Count} failed, {(int)left.TotalHours}:{left:mm\\:ss} to go");
    }
}
