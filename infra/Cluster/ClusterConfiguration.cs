using System.Text.Json;
using MySqlHa.Infra.Build;
using MySqlHa.Infra.Census;
using MySqlHa.Infra.Components;
using MySqlHa.Infra.Plan;
using Pulumi;
using Pulumi.Utilities;

namespace MySqlHa.Infra;

/// <summary>A cluster's configuration, read and validated before any resource is created.</summary>
/// <param name="SshPrivateKey">Null: a key pair is made.</param>
/// <param name="JumpHostPrivateKey">Null: there is no jump host.</param>
internal sealed record ClusterConfiguration(Settings Settings, Output<string>? SshPrivateKey, Output<string>? JumpHostPrivateKey)
{
    /// <summary>The project's name in this repository.</summary>
    private const string Repository = "mysql-ha-stack";

    /// <summary>Creates a census client, which uses the jump host if there is one.</summary>
    public ICensus Census() => Settings.JumpHost is { } host
        ? new HttpCensus(() => new JumpHostHandler(host, Blocking.Await(() => OutputUtilities.GetValueAsync(JumpHostPrivateKey!))))
        : new HttpCensus();

    /// <summary>
    /// Reads the stack's configuration. Throws <see cref="RunException"/> with all problems. A project created by `pulumi new` has its own
    /// name and a copy of the example configuration. The project's own keys override the example's.
    /// </summary>
    public static ClusterConfiguration OfStack()
    {
        string[] bags = [.. new[] { Deployment.Instance.ProjectName, Repository }.Distinct()];
        T? First<T>(Func<Config, T?> value)
            where T : class => bags.Select(bag => value(new Config(bag))).FirstOrDefault(found => found is not null);
        var given = StackKeys.Names.Concat(bags.SelectMany(OtherKeys)).Distinct()
            .Select(key => (Key: key, Value: First(bag => bag.Get(key)))).Where(pair => pair.Value is not null)
            .ToDictionary(pair => pair.Key, pair => pair.Value!);
        return Checked(
            () => SettingsReader.Read(
                Deployment.Instance.StackName, new Config("aws").Get("region"), given, bags.SelectMany(SecretKeys)),
            First(bag => bag.GetSecret(StackKeys.SshPrivateKey)),
            First(bag => bag.GetSecret(StackKeys.JumpHostPrivateKey)));
    }

    /// <summary>Reads a component's arguments. Throws <see cref="RunException"/> with all problems.</summary>
    /// <param name="name">The component's name.</param>
    /// <param name="values">The arguments, under the same keys as in a stack's configuration.</param>
    public static ClusterConfiguration OfArguments(
        string name, string region, IReadOnlyDictionary<string, string> values, IEnumerable<string> secret,
        Output<string>? sshPrivateKey, Output<string>? jumpHostPrivateKey) =>
        Checked(
            () => SettingsReader.ReadComponent(name, Deployment.Instance.StackName, region, values, secret),
            sshPrivateKey,
            jumpHostPrivateKey);

    private static ClusterConfiguration Checked(Func<Settings> read, Output<string>? sshPrivateKey, Output<string>? jumpHostPrivateKey)
    {
        try
        {
            var settings = read();
            // A preview reaches no machine, and needs no agent.
            if (!Deployment.Instance.IsDryRun && SshAgent.Problem() is { } problem)
            {
                throw new RunException(problem);
            }

            var key = sshPrivateKey?.Apply(SavedText.Clean);
            var toJumpHost = settings.JumpHost is null ? null : jumpHostPrivateKey?.Apply(SavedText.Clean) ?? key;
            return new ClusterConfiguration(settings, key, toJumpHost);
        }
        catch (PlanException e)
        {
            throw new RunException(e.Message);
        }
    }

    /// <summary>All configured keys, to detect misspellings. Config cannot list them, so they are read from the environment.</summary>
    private static IEnumerable<string> OtherKeys(string project)
    {
        var all = JsonSerializer.Deserialize<Dictionary<string, string>>(Environment.GetEnvironmentVariable("PULUMI_CONFIG") ?? "{}") ?? [];
        return WithoutBag(all.Keys, project);
    }

    /// <summary>Keys that were set wholly or partly with <c>--secret</c>. Reading a value as text loses that flag.</summary>
    private static IEnumerable<string> SecretKeys(string project) => WithoutBag(
        JsonSerializer.Deserialize<string[]>(Environment.GetEnvironmentVariable("PULUMI_CONFIG_SECRET_KEYS") ?? "[]") ?? [], project);

    private static IEnumerable<string> WithoutBag(IEnumerable<string> keys, string project)
    {
        var prefix = project + ":";
        return keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal)).Select(key => key[prefix.Length..])
            .Select(key => key.StartsWith("config:", StringComparison.Ordinal) ? key["config:".Length..] : key);
    }
}
