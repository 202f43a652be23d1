using System.Net;
using MySqlHa.Machines.Engine;
using MySqlHa.Machines.Hosts;

namespace MySqlHa.Tests.Infra.DayTwo.Model;

/// <summary>
/// An in-memory model of AWS and its machines. A provider's request is executed at once or refused with AWS's error message. The model
/// records every violation of a running cluster's invariants.
/// </summary>
internal sealed class Cloud(CloudState state)
{
    private readonly Lock _lock = new();
    private readonly List<string> _trace = [];
    private readonly List<string> _harm = [];
    private Fault? _fault;
    private Action _kill = () => { };
    private Operation? _operation;
    private int _number;

    public CloudState State { get; private set; } = state;

    /// <summary>The operations so far, for failure messages.</summary>
    public string Trace => string.Join('\n', _trace);

    /// <summary>The invariant violations so far.</summary>
    public IReadOnlyList<string> Harm => _harm;

    /// <summary>Whether look-ups of existing resources return nothing.</summary>
    public bool HidesResources { get; set; }

    /// <summary>Whether the account may start only the instance types of AWS's free plan.</summary>
    public bool IsOnFreePlan { get; set; }

    /// <summary>Whether a refusal is delayed until all other running operations have finished.</summary>
    public bool RefusesLate { get; set; }

    /// <summary>Resources with this name suffix are created only after all other running operations; null for none.</summary>
    public string? CreatesLate { get; set; }

    /// <summary>A refusal is delayed until this condition holds; null for no condition.</summary>
    public Func<CloudState, bool>? RefusesAfter { get; set; }

    /// <summary>Machines that were stopped outside the stack.</summary>
    public IReadOnlyList<string> StoppedByOthers { get; private set; } = [];

    /// <summary>Whether a run was killed, so resources may exist that are not in the state.</summary>
    public bool WasKilled { get; private set; }

    /// <summary>How many operations the last run had.</summary>
    public int Operations => _number;

    public IEnumerable<Part> Of(string type) => State.Parts.Values.Where(p => p.Type == type);

    /// <summary>The address of the computer that runs Pulumi; null: the security groups let it in, whatever their rules.</summary>
    public string? Caller { get; set; }

    /// <summary>The ranges that the security groups let in, each with its port.</summary>
    public IEnumerable<(int Port, string Range)> Ingress =>
        from securityGroup in Of(Types.SecurityGroup)
        from rule in securityGroup.Inputs["ingress"]?.AsArray() ?? []
        from range in rule["cidrBlocks"]?.AsArray() ?? []
        select ((int)rule["fromPort"]!.GetValue<double>(), $"{range}");

    public bool Admits(int port) =>
        Caller is null || Ingress.Any(rule => rule.Port == port && IPNetwork.Parse(rule.Range).Contains(IPAddress.Parse(Caller)));

    public void Begin(Fault? fault, Action kill)
    {
        (_fault, _kill, _number) = (fault, kill, 0);
        WasKilled |= fault?.Kills == true;
        _trace.Add("--- run");
    }

    /// <param name="unfinished">Creates the exception for a failure after the operation took effect; null for the usual one.</param>
    public async Task<T> DoAsync<T>(string verb, string type, string name, Func<T> act, Func<T, Exception>? unfinished = null)
    {
        await Task.Yield();
        if (verb == "create" && CreatesLate is { } late && name.EndsWith(late, StringComparison.Ordinal))
        {
            await WaitUntilIdleAsync(polls: 40);
        }

        try
        {
            lock (_lock)
            {
                var operation = _operation = new Operation(++_number, verb, type, name);
                if (_fault is not { } fault || !fault.Hits(operation))
                {
                    _trace.Add($"{operation}");
                    return RunTraced(act);
                }

                _fault = null;
                _trace.Add($"{operation}: {(fault.Kills ? "the run is killed" : "fails")}{(fault.Done ? ", once it is done" : "")}");
                if (fault.Kills)
                {
                    _kill();
                }

                if (fault.Done && RunTraced(act) is var done && unfinished is not null)
                {
                    throw unfinished(done);
                }

                throw new MachinesException($"InternalError: {operation} failed (injected fault)");
            }
        }
        catch (Exception e) when (e is MachinesException or UnfinishedException)
        {
            if (RefusesAfter is { } condition)
            {
                _ = await Shell.UntilAsync(() => Task.FromResult(condition(State)), TimeSpan.FromSeconds(20));
            }
            else if (RefusesLate)
            {
                await WaitUntilIdleAsync();
            }

            throw;
        }
    }

    /// <summary>Applies a change that is made outside the stack.</summary>
    public void ChangeExternally(string what, Func<CloudState, CloudState> change)
    {
        lock (_lock)
        {
            _trace.Add($"outside: {what}");
            State = Rules.Settled(change(State));
            StoppedByOthers = [.. State.Hosts.Where(h => !h.Value.Runs).Select(h => h.Key)];
        }
    }

    /// <summary>Applies one part of an operation; the agents react at once.</summary>
    public void Change(Func<CloudState, CloudState> change)
    {
        var before = State;
        State = Rules.Settled(change(before));
        _harm.AddRange(Rules.Harm(before, State).Select(harm => $"{_operation}: {harm}"));
    }

    public string NewId(string prefix)
    {
        State = State with { Count = State.Count + 1 };
        return $"{prefix}{State.Count:x17}";
    }

    private T RunTraced<T>(Func<T> act)
    {
        try
        {
            return act();
        }
        catch (Exception e) when (e is MachinesException or UnfinishedException)
        {
            _trace.Add($"    refused: {e.Message}");
            throw;
        }
    }

    /// <summary>Waits until no new operation has started for a moment.</summary>
    /// <param name="polls">The number of consecutive idle polls required; running operations take longer on a busy machine.</param>
    private async Task WaitUntilIdleAsync(int polls = 1)
    {
        for (var (seen, same) = (_number, 0); same < polls;)
        {
            await Task.Delay(5);
            var now = _number;
            (seen, same) = (now, now == seen ? same + 1 : 0);
        }
    }
}
