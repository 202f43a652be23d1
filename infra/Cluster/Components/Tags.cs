using MySqlHa.Infra.Plan;
using Pulumi;

namespace MySqlHa.Infra.Components;

/// <summary>Tags that identify a stack's resources in the AWS console and in bills.</summary>
internal static class Tags
{
    public const string Stack = "mysqlha:stack";

    /// <summary>The load balancer's part of a short name.</summary>
    public const string Balancer = "nlb";

    /// <summary>
    /// The stack's full name, because two stacks in one account may share a short name. A component appends its own name, because a program
    /// may have several clusters.
    /// </summary>
    public static string Owner(Settings settings) => Owner(settings.Owner, settings.ResourcePrefix);

    public static string Owner(string? stack, string component) =>
        (stack ?? $"{Deployment.Instance.OrganizationName}/{Deployment.Instance.ProjectName}/{Deployment.Instance.StackName}")
        + (component.Length > 0 ? $"/{component.TrimEnd('-')}" : "");

    /// <summary>
    /// A name for resources that AWS limits to 32 characters, which Pulumi's generated name would exceed. Null for this repository's stack,
    /// whose names are short enough.
    /// </summary>
    /// <param name="part">At most eight letters.</param>
    public static Input<string>? ShortName(ClusterPlan plan, string part)
    {
        const int Most = 16;
        var prefix = string.Concat(plan.Settings.ResourcePrefix.Select(c => char.IsAsciiLetterOrDigit(c) ? c : '-')).Trim('-');
        if (prefix.Length == 0)
        {
            return null;
        }

        var name = $"{prefix[..Math.Min(prefix.Length, Most)].Trim('-')}-{part}-{Release.Hash(Owner(plan.Settings), part)[..6]}";
        // AWS reserves load balancer names with this prefix.
        return part == Balancer && name.StartsWith("internal-", StringComparison.Ordinal) ? $"db-{name}" : name;
    }

    public static InputMap<string> Of(ClusterPlan plan, string name) => new Dictionary<string, string>(plan.Settings.ResourceTags)
    {
        ["mysqlha:group"] = plan.ServiceGroup,
        [Stack] = Owner(plan.Settings),
        ["Name"] = plan.NameOf(name),
    };
}
