using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>The conditions that hold on this node now.</summary>
internal sealed class ConditionTable(OutputBuilder output)
{
    private readonly SortedList<int, Reason> _problems = [];

    public IEnumerable<Reason> Problems => _problems.Values;

    public bool Has(Condition condition) => _problems.ContainsKey(condition.Order);

    /// <summary>False: nothing has changed.</summary>
    /// <param name="problem">Empty: the condition is cleared.</param>
    /// <param name="cleared">Replaces <see cref="Condition.Cleared"/>.</param>
    public bool Set(Condition condition, string problem, string? cleared = null)
    {
        if (problem == (_problems.GetValueOrDefault(condition.Order)?.Text ?? ""))
        {
            return false;
        }

        if (problem.Length > 0)
        {
            _problems[condition.Order] = new Reason(condition.Problem, problem);
        }
        else
        {
            _ = _problems.Remove(condition.Order);
        }

        if (condition.Changed is { } changed)
        {
            output.Event(changed, problem.Length > 0 ? problem : cleared ?? condition.Cleared);
        }

        return true;
    }
}
