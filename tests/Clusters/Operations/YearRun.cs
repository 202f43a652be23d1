using Xunit.Sdk;

namespace MySqlHa.Tests.Clusters.Operations;

/// <summary>A check that has failed, with the steps and commands up to then.</summary>
internal sealed record Finding(string Check, string What, int Nodes, List<YearStep> Steps, List<string> Commands)
{
    public override string ToString() =>
        $"{Check}: {What}\n  TEST_NODES={Nodes} TEST_STEPS='{string.Join(' ', Steps)}' ./test {nameof(OperatorsYearTests)}\n"
        + string.Concat(Commands.Select(command => $"    {command}\n"));
}

/// <summary>Plays one year on new clusters.</summary>
/// <param name="nodes">Those of the first primary.</param>
internal sealed class YearRun(int nodes, Action<string> say)
{
    private readonly List<YearStep> _steps = [];
    private readonly List<Finding> _findings = [];

    /// <summary>Steps that are not possible at their turn are left out.</summary>
    public Task<List<Finding>> ReplayAsync(IEnumerable<YearStep> steps)
    {
        var left = new Queue<YearStep>(steps);
        return PlayAsync((_, possible) =>
        {
            YearStep? step;
            while (left.TryDequeue(out step) && !possible.Contains(step.Operation))
            {
                say($"{step} is not possible");
            }

            return step;
        });
    }

    /// <param name="next">Gets the last operation and the possible ones. Null: the year ends.</param>
    public async Task<List<Finding>> PlayAsync(Func<string?, List<string>, YearStep?> next)
    {
        await using var year = new Year(say);
        await year.BeginAsync(nodes);
        var goesOn = true;
        while (goesOn && next(_steps.LastOrDefault()?.Operation, Possible(year)) is { } step)
        {
            say($"step {_steps.Count + 1}: {step}");
            _steps.Add(step);
            goesOn = await TryAsync(year, step);
            var fresh = year.Findings.ExceptBy(_findings.Select(finding => finding.Check), found => found.Key).ToList();
            _findings.AddRange(fresh.Select(found => new Finding(found.Key, found.Value, nodes, [.. _steps], [.. year.Commands])));
            if (fresh.Count > 0)
            {
                say(string.Join('\n', year.Running.Select(region => region.LogTails())));
            }
        }

        return _findings;
    }

    private static List<string> Possible(Year year) =>
        [.. Operation.All.Where(operation => operation.IsPossible(year)).Select(operation => operation.Name)];

    /// <summary>Returns whether the year can go on.</summary>
    private static async Task<bool> TryAsync(Year year, YearStep step)
    {
        var random = new Random(step.Seed);
        try
        {
            await Operation.Named(step.Operation).RunAsync(year, random);
            await new YearChecks(year).RunAsync(withStandby: random.Next(2) == 0);
            return !year.Findings.ContainsKey(YearChecks.Rows);
        }
        catch (Exception e) when (e is XunitException || Fixtures.Standbys.Region.IsFailure(e))
        {
            year.Found($"the step {step.Operation}", e is XunitException ? e.Message : e.ToString());
            return false;
        }
    }
}
