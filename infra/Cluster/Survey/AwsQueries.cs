using System.Collections.Immutable;
using System.Text.RegularExpressions;
using MySqlHa.Infra.Components;
using MySqlHa.Infra.Plan;
using Pulumi;
using Aws = Pulumi.Aws;

namespace MySqlHa.Infra.Survey;

/// <summary>Calls provider functions. Collects failures to report them together, grouped by cause.</summary>
/// <param name="parent">The resources' parent; null: the stack.</param>
internal sealed partial class AwsQueries(Resource? parent)
{
    private readonly List<(string What, string Why)> _failures = [];
    private readonly List<string> _warnings = [];

    /// <summary>Selects the parent's provider, which may use another region or account.</summary>
    public InvokeOptions Options { get; } = new() { Parent = parent };

    /// <summary>The arguments whose values are placeholders, which AWS does not know.</summary>
    public IReadOnlyList<string> Unknown { get; init; } = [];

    /// <summary>The program's resources from which arguments come.</summary>
    public IReadOnlyList<Resource> Sources { get; init; } = [];

    public IReadOnlyList<string> Warnings => [.. _warnings.Distinct()];

    public void Warn(string warning)
    {
        lock (_warnings)
        {
            _warnings.Add(warning);
        }
    }

    /// <summary>Runs a required query. On failure, records the error and returns default.</summary>
    /// <param name="what">The query's subject, like "this stack's subnets".</param>
    public async Task<T?> AskAsync<T>(string what, Func<Task<T>> ask)
    {
        try
        {
            return await ask();
        }
        catch (Exception e)
        {
            lock (_failures)
            {
                _failures.Add((what, Reason(e.Message)));
            }

            return default;
        }
    }

    /// <summary>Runs an optional query. A failure is only a warning.</summary>
    public async Task<T?> TryAsync<T>(string what, Func<Task<T>> ask)
    {
        try
        {
            return await ask();
        }
        catch (Exception e)
        {
            Warn($"AWS does not report {what}, so this is not checked before anything is created: {Reason(e.Message)}");
            return default;
        }
    }

    /// <summary>Returns the ids of the volumes that have one of the values in each of these tags.</summary>
    public async Task<ImmutableArray<string>> VolumesAsync(params (string Tag, string[] Values)[] tags) =>
        (await Aws.Ebs.GetEbsVolumes.InvokeAsync(new Aws.Ebs.GetEbsVolumesArgs
        {
            Filters =
            [
                .. tags.Select(tag => new Aws.Ebs.Inputs.GetEbsVolumesFilterArgs { Name = $"tag:{tag.Tag}", Values = [.. tag.Values] }),
                // AWS still lists a deleted volume for a while.
                new Aws.Ebs.Inputs.GetEbsVolumesFilterArgs { Name = "status", Values = { "creating", "available", "in-use" } },
            ],
        }, Options)).Ids.OrEmpty();

    /// <summary>Returns the ids of those volumes that are attached to a machine, also to a stopped one.</summary>
    public async Task<ImmutableArray<string>> AttachedAsync(IReadOnlyList<ExistingVolume> volumes)
    {
        if (volumes.Count == 0)
        {
            return [];
        }

        var attached = await Aws.Ebs.GetEbsVolumes.InvokeAsync(new Aws.Ebs.GetEbsVolumesArgs
        {
            Filters =
            {
                new Aws.Ebs.Inputs.GetEbsVolumesFilterArgs { Name = "volume-id", Values = [.. volumes.Select(volume => volume.Id)] },
                new Aws.Ebs.Inputs.GetEbsVolumesFilterArgs { Name = "status", Values = { "in-use" } },
            },
        }, Options);
        return attached.Ids.OrEmpty();
    }

    /// <summary>Returns the ids of this cluster's machines that are in one of the states and pass all filters.</summary>
    public async Task<ImmutableArray<string>> MachinesAsync(
        Settings settings, string[] states, params (string Name, string Value)[] filters) =>
        (await Aws.Ec2.GetInstances.InvokeAsync(new Aws.Ec2.GetInstancesArgs
        {
            InstanceStateNames = [.. states],
            Filters =
            [
                new Aws.Ec2.Inputs.GetInstancesFilterArgs { Name = $"tag:{Tags.Stack}", Values = { Tags.Owner(settings) } },
                .. filters.Select(filter => new Aws.Ec2.Inputs.GetInstancesFilterArgs { Name = filter.Name, Values = { filter.Value } }),
            ],
        }, Options)).Ids.OrEmpty();

    public void ThrowFailures()
    {
        if (_failures.Count > 0)
        {
            throw new RunException(string.Join('\n', _failures.GroupBy(failure => failure.Why).Select(cause =>
                $"AWS does not report {string.Join(" and ", cause.Select(failure => failure.What))}, "
                + $"so nothing was changed: {cause.Key}")));
        }
    }

    /// <summary>Extracts AWS's message from the provider's nested, multi-line error.</summary>
    public static string Reason(string message)
    {
        var line = Space().Replace(message, " ").Trim();
        return Wrapping().Match(line) is { Success: true } match ? match.Groups["said"].Value.Trim() : line;
    }

    [GeneratedRegex(@"\s+")]
    private static partial Regex Space();

    // Status(StatusCode="Unknown", Detail="invocation of T returned an error: invoking T: 1 error occurred: * reading …: …")
    [GeneratedRegex(
        @"(?:returned an error: (?:invoking \S+: )?(?:\d+ errors? occurred: \* )?|Detail="")"
        + @"(?<said>(?:(?!returned an error: ).)+?)(?:""\))?\z")]
    private static partial Regex Wrapping();
}

internal static class Lists
{
    /// <summary>A list missing from a function's result is default, not empty.</summary>
    public static ImmutableArray<T> OrEmpty<T>(this ImmutableArray<T> list) => list.IsDefault ? [] : list;
}
