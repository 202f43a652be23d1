using System.Collections.Immutable;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>
/// The node's events including those of the agent's earlier runs. Hooks and webhooks read only <paramref name="live"/>, because they have
/// had the others.
/// </summary>
internal sealed class KeptEvents(string path, EventHistory live) : IEventSource
{
    private const int Capacity = 1000;

    private readonly SeriesFile<ClusterEvent> _file =
        new(path, Capacity, ViewJson.Default.ClusterEvent, one => one is { Code: not null, Text: not null, Id: > 0 });

    private readonly Lock _loading = new();
    private ImmutableArray<ClusterEvent>? _earlier;
    private long _saved;

    /// <summary>An agent that adopts a leader has less than a lease for that.</summary>
    public BackgroundJob Define(TimeSpan firstDelay) =>
        new("event-file", "save the events", () => TimeSpan.FromSeconds(1), Save)
        {
            FirstDelay = firstDelay,
            Stop = () => Task.Run(Save).ContinueWith(_ => { }, TaskScheduler.Default), // the disk may be full
        };

    public IReadOnlyList<ClusterEvent> After(long id)
    {
        var earlier = Earlier().Where(one => one.Id > id || !live.Knows(id));
        return [.. earlier.Concat(live.After(id)).TakeLast(Capacity)];
    }

    public async Task<IReadOnlyList<ClusterEvent>> WaitAsync(long id, CancellationToken cancellation) =>
        After(id) is { Count: > 0 } events ? events : await live.WaitAsync(id, cancellation);

    internal void Save()
    {
        _ = Earlier();
        foreach (var one in live.After(_saved))
        {
            _file.Add(one);
            _saved = one.Id;
        }

        _file.Save();
    }

    /// <summary>If the clock was set back, they get ids below those of this run.</summary>
    private ImmutableArray<ClusterEvent> Earlier()
    {
        lock (_loading)
        {
            if (_earlier is null)
            {
                try
                {
                    _file.Load();
                }
                catch (Exception e) when (e is IOException or UnauthorizedAccessException)
                {
                    // The events of this run matter more. Saving them reports the problem.
                }

                var items = _file.Items;
                var ids = items.Select(one => one.Id).Append(live.FirstId).ToList();
                var isInOrder = ids.Zip(ids.Skip(1)).All(pair => pair.First < pair.Second);
                _earlier = isInOrder ? items : [.. items.Select((one, index) => one with { Id = live.FirstId - items.Length + index })];
            }

            return _earlier.Value;
        }
    }
}
