using MySqlHa.Infra;
using MySqlHa.Infra.Census;
using MySqlHa.Infra.Components;
using MySqlHa.Infra.Plan;
using MySqlHa.Infra.Survey;
using Pulumi;
using Pulumi.Utilities;
using Aws = Pulumi.Aws;

namespace MySqlHa.Provisioning;

/// <summary>A MySQL cluster on AWS with automatic failover. Its machines, volumes and network are child resources.</summary>
public sealed partial class MySqlCluster : ComponentResource
{
    private const string Token = "mysqlha:index:MySqlCluster";

    /// <param name="name">Prefixes the names of all its resources, so that a program can have several clusters.</param>
    public MySqlCluster(string name, MySqlClusterArgs args, ComponentResourceOptions? options = null)
        : this(name, args, census: null, options)
    {
    }

    /// <param name="census">Finds the leader; null: query the nodes.</param>
    internal MySqlCluster(string name, MySqlClusterArgs args, ICensus? census, ComponentResourceOptions? options = null)
        : base(Token, name, options)
    {
        // An alias can rename the component. The cluster's group, tags and resource names keep the first name.
        name = RecordedValue.First($"{name}-name", name, this);
        var given = Blocking.Await(() => ArgumentReader.ReadAsync(args));
        if (string.Join(", ", given.Unknown.Except(ArgumentReader.Placeholders.Keys)) is { Length: > 0 } shaping)
        {
            var why = $"{shaping}: not known before `pulumi up` creates their sources, so this preview cannot show the cluster's resources";
            if (Blocking.Await(() => AwsSurvey.ExistsAsync(name, given.Values.GetValueOrDefault(StackKeys.Owner), this)))
            {
                // Pulumi would show every resource that is left out as deleted.
                throw new RunException($"{why}. Create those sources first, with the former arguments; then pass them to {name}");
            }

            Log.Info(why, this);
            SetOutputs(null);
            return;
        }

        var values = new Dictionary<string, string>(given.Values);
        foreach (var key in given.Unknown)
        {
            values[key] = ArgumentReader.Placeholders[key];
            Log.Info($"{key}: not known before `pulumi up` creates its source, so this preview shows a placeholder", this);
        }

        _ = options?.Protect == true && values.TryAdd(StackKeys.ProtectData, "true");

        // Waits for everything in dependsOn: the component gets its URN only when those resources exist.
        _ = Blocking.Await(() => OutputUtilities.GetValueAsync(Urn));
        var listed = options is null ? [] : Blocking.Await(() => OutputUtilities.GetValueAsync(options.DependsOn.ToOutput())).OrEmpty();

        var queries =
            new AwsQueries(this) { Unknown = given.Unknown, Sources = [.. given.Sources.Union(listed).Where(r => r != options?.Parent)] };

        // The region of the component's provider, which may differ from the program's default.
        var region = Blocking.Await(() => queries.AskAsync("the region", () => Aws.GetRegion.InvokeAsync(null, queries.Options)));
        queries.ThrowFailures();
        var configuration = ClusterConfiguration.OfArguments(
            name, region!.Region, values, given.Secret, Secret(args.SshPrivateKey), Secret(args.JumpHostPrivateKey));
        census ??= configuration.Census();
        var survey = Blocking.Await(() => AwsSurvey.OfAsync(configuration.Settings, census, queries));
        SetOutputs(new Cluster(configuration, survey, census, this));
    }

    // The resources are direct children of the stack, so that existing stacks keep their URNs.
    private MySqlCluster(ClusterConfiguration configuration, AwsSurvey survey, ICensus census)
        : base(Token, "cluster") => SetOutputs(new Cluster(configuration, survey, census, parent: null));

    /// <summary>
    /// Creates the cluster of this repository's stack from its configuration. Validation runs before any resource is registered, so each
    /// error is reported once and nothing has changed.
    /// </summary>
    /// <param name="census">Finds the leader; null: query the nodes.</param>
    internal static MySqlCluster OfStack(ICensus? census)
    {
        var configuration = ClusterConfiguration.OfStack();
        census ??= configuration.Census();
        return new MySqlCluster(
            configuration, Blocking.Await(() => AwsSurvey.OfAsync(configuration.Settings, census)), census);
    }

    private static Output<string>? Secret(Input<string>? given) => given is null ? null : Output.CreateSecret(given.ToOutput());
}
