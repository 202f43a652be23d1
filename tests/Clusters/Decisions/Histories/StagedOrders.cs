using System.Data.Common;
using MySqlHa.Connections;

namespace MySqlHa.Tests.Clusters.Histories;

/// <summary>
/// Interleaves transactions step by step on one server, with REPEATABLE READ. Random clients meet some of these orders only once in
/// thousands of transactions, so a short run does not show all that a server allows.
/// </summary>
/// <param name="held">Has the transaction that stays open while the others run.</param>
/// <param name="x">The first of two lists that nobody else uses.</param>
internal sealed class StagedOrders(DbConnection held, DbConnection other, long x)
{
    private const long FirstList = 9_000_000;

    private readonly List<ListTransaction> _history = [];
    private readonly List<ListStep> _heldSteps = [];
    private readonly long _y = x + 1;

    /// <summary>Only the order of events matters, so one counter gives both the times and the values.</summary>
    private long _counter;

    /// <summary>One history for each order.</summary>
    public static async Task<List<IReadOnlyList<ListTransaction>>> RunAsync(Func<Task<DbConnection>> connect)
    {
        await using var held = await connect();
        await using var other = await connect();
        await held.ExecuteAsync($"SET SESSION TRANSACTION ISOLATION LEVEL {ListClients.RepeatableRead}");
        Func<StagedOrders, Task>[] orders =
        [
            stage => stage.AppendToChangedListAsync(),
            stage => stage.WriteSkewAsync(),
            stage => stage.AppendAfterLaterWriterAsync(),
            stage => stage.WriteSkewWithLaterReaderAsync(),
        ];
        var histories = new List<IReadOnlyList<ListTransaction>>();
        foreach (var order in orders)
        {
            var stage = new StagedOrders(held, other, FirstList + (2 * histories.Count));
            histories.Add(await stage.RecordAsync(order));
        }

        return histories;
    }

    private async Task<List<ListTransaction>> RecordAsync(Func<StagedOrders, Task> order)
    {
        var began = ++_counter;
        await held.ExecuteAsync("START TRANSACTION");
        await order(this);
        await held.ExecuteAsync("COMMIT");
        _history.Add(new ListTransaction(1, Follower: false, began, ++_counter, Outcome.Committed, [.. _heldSteps]));
        await OtherAsync(Read(x), Read(_y));
        return _history;
    }

    private async Task AppendToChangedListAsync()
    {
        await HeldAsync(Read(x));
        await OtherAsync(Append(x));
        await HeldAsync(Append(x));
    }

    private async Task WriteSkewAsync()
    {
        await HeldAsync(Read(x));
        await OtherAsync(Read(_y), Append(x));
        await HeldAsync(Append(_y));
    }

    private async Task AppendAfterLaterWriterAsync()
    {
        await HeldAsync(Read(x));
        await OtherAsync(Append(x));
        await OtherAsync(Append(_y));
        await HeldAsync(Append(_y));
    }

    private async Task WriteSkewWithLaterReaderAsync()
    {
        await HeldAsync(Append(_y));
        await HeldAsync(Read(x));
        await OtherAsync(Append(x));
        await OtherAsync(Read(_y));
    }

    private static ListStep Read(long list) => ListStep.Reads(list);

    private ListStep Append(long list) => ListStep.Append(list, ++_counter);

    private async Task HeldAsync(ListStep step) => _heldSteps.Add(await DoAsync(held, step));

    /// <summary>Runs a whole transaction.</summary>
    private async Task OtherAsync(params ListStep[] steps)
    {
        var began = ++_counter;
        var done = new List<ListStep>();
        await other.ExecuteAsync("START TRANSACTION");
        foreach (var step in steps)
        {
            done.Add(await DoAsync(other, step));
        }

        await other.ExecuteAsync("COMMIT");
        _history.Add(new ListTransaction(2, Follower: false, began, ++_counter, Outcome.Committed, [.. done]));
    }

    private static async Task<ListStep> DoAsync(DbConnection connection, ListStep step)
    {
        if (step.Appended == 0)
        {
            return ListStep.Reads(step.List, await ListTable.ReadAsync(connection, step.List));
        }

        await connection.ExecuteAsync(ListTable.Insert(step));
        return step;
    }
}
