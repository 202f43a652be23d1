using MySqlHa.Infra.Plan;
using Pulumi;
using Pulumi.Command.Remote.Inputs;
using Remote = Pulumi.Command.Remote;

namespace MySqlHa.Infra.Components;

/// <summary>
/// Runs steps on one machine over ssh. The first two steps give the machine its own host key and check that it is reachable; all other
/// steps wait for them. The methods differ in what makes a step run again.
/// </summary>
internal sealed class RemoteSteps
{
    private readonly ClusterPlan _plan;
    private readonly PlannedNode _node;
    private readonly Login _login;
    private readonly Output<string> _instanceId;
    private readonly Output<string> _address;
    private readonly Resource _machine;

    /// <param name="firstHostKey">The public host key of the user data. Only the first step trusts it.</param>
    /// <param name="machine">The parent of the steps that belong to the machine itself.</param>
    public RemoteSteps(
        ClusterPlan plan, PlannedNode node, MachineSetup setup, NodeInstance instance, Output<string> firstHostKey, Resource machine)
    {
        (_plan, _node, _login, _machine) = (plan, node, setup.Login, machine);
        (_instanceId, _address) = (instance.Id, instance.Address);
        Resource[] booted = [instance.Attachment, instance.Running, setup.Network];
        var ownKey = OncePerMachine("own-host-key", _login.To(_address, firstHostKey), Steps.NewHostKey(plan, node), booted);
        // The login's private key makes all outputs of a step secret.
        HostKey = Output.Unsecret(ownKey.Stdout.Apply(key => key.Trim()));
        // Rerun only after the machine changed. Waiting for a node that a bad setting keeps out of the cluster would block the
        // corrected setting.
        Reached = OncePerMachine("reach", Connection(), Steps.Reach(plan, node), booted, instance.ChangeId, instance.Attachment.Id);
    }

    /// <summary>The host key that the machine has made, as an authorized_keys line.</summary>
    public Output<string> HostKey { get; }

    /// <summary>The step after which the machine is reachable and, in a running cluster, has rejoined.</summary>
    public Resource Reached { get; }

    /// <summary>Runs a step once the machine is reachable. Reruns on a replacement machine and on each change.</summary>
    /// <param name="change">Ids of recorded changes (<see cref="Change"/>), or of other resources that the step depends on.</param>
    public Remote.Command PerChange(
        string name, Input<string> text, Resource parent, IEnumerable<Resource> after, params object[] change) =>
        Run(name, Shell.Runner, text, parent, after, change, []);

    /// <summary>Runs a command once per machine and change, always with its first input. Secret input stays secret.</summary>
    public Remote.Command Once(
        string name, string command, Input<string> stdin, Resource parent, IEnumerable<Resource> after, params object[] change) =>
        Run(name, command, stdin, parent, after, change, ["stdin"]);

    /// <summary>Runs a command once per machine and input. Secret input stays secret.</summary>
    public Remote.Command PerInput(string name, string command, Input<string> stdin, Resource parent, IEnumerable<Resource> after) =>
        Run(name, command, stdin, parent, after, [], []);

    /// <summary>Runs a step until it has succeeded once. Neither a change nor a new machine reruns it.</summary>
    public Remote.Command OncePerCluster(string name, Input<string> text, Resource parent, IEnumerable<Resource> after) => new(
        _plan.Resource(name),
        new Remote.CommandArgs { Connection = Connection(), Create = Shell.Runner, Stdin = text, AddPreviousOutputInEnv = false },
        new CustomResourceOptions { Parent = parent, DependsOn = After(after), IgnoreChanges = { "connection", "create", "stdin" } });

    /// <summary>Reads a secret from a command's output, once. Changing the command or the address does not rerun it.</summary>
    /// <param name="stdin">What the command reads; null: nothing.</param>
    /// <param name="of">Ids of the resources that the secret belongs to. The secret is reread if an id changes.</param>
    public Output<string> Secret(
        string name, string command, string? stdin, Resource parent, IEnumerable<Resource> after, bool protect = false,
        IEnumerable<Output<string>>? of = null)
    {
        var args = new Remote.CommandArgs
        {
            Connection = Connection(),
            Create = command,
            Logging = Remote.Logging.None,
            AddPreviousOutputInEnv = false,
        };
        if (stdin is not null)
        {
            args.Stdin = stdin;
        }

        if (of is not null)
        {
            args.Triggers = of.Cast<object>().ToArray();
        }

        var made = new Remote.Command(_plan.Resource(name), args, new CustomResourceOptions
        {
            Parent = parent,
            DependsOn = After(after),
            AdditionalSecretOutputs = { "stdout" },
            IgnoreChanges = { "connection", "create", "stdin", "logging", "addPreviousOutputInEnv" },
            Protect = protect ? true : null,
        });
        return Output.CreateSecret(made.Stdout);
    }

    /// <summary>Copies a file to the machine, and again if the version changes or the machine is replaced.</summary>
    public Remote.CopyToRemote Copy(
        string name, Input<AssetOrArchive> source, string version, string path, Resource parent, IEnumerable<Resource> after) =>
        new(_plan.Resource($"{_node.Name}-{name}"), new Remote.CopyToRemoteArgs
        {
            Connection = Connection(),
            Source = source,
            RemotePath = path,
            Triggers = new object[] { version, _instanceId },
        }, new CustomResourceOptions
        {
            Parent = parent,
            DependsOn = After(after),
            // Two computers that build the same sources may not get the same bytes: the version alone decides.
            // An update in place would return the ignored asset without its path, which the SDK refuses.
            IgnoreChanges = { "source", "connection", "remotePath" },
        });

    private Remote.Command Run(
        string name, string command, Input<string> stdin, Resource parent, IEnumerable<Resource> after, IEnumerable<object> change,
        List<string> ignored) => new(
        _plan.Resource($"{_node.Name}-{name}"),
        new Remote.CommandArgs
        {
            Connection = Connection(),
            Create = command,
            Stdin = stdin,
            Triggers = change.Prepend(_instanceId).ToArray(),
            Logging = Remote.Logging.StdoutAndStderr,
            AddPreviousOutputInEnv = false,
        },
        new CustomResourceOptions { Parent = parent, DependsOn = After(after), IgnoreChanges = ignored });

    /// <summary>Runs a step once per machine and change. Another text or connection does not rerun the step.</summary>
    private Remote.Command OncePerMachine(string name, ConnectionArgs connection, string text, Resource[] after, params object[] change) =>
        new(_plan.Resource($"{_node.Name}-{name}"), new Remote.CommandArgs
        {
            Connection = connection,
            Create = Shell.Runner,
            Stdin = text,
            Triggers = change.Prepend(_instanceId).ToArray(),
            Logging = Remote.Logging.Stderr,
            AddPreviousOutputInEnv = false,
        }, new CustomResourceOptions { Parent = _machine, DependsOn = after, IgnoreChanges = { "connection", "create", "stdin" } });

    private InputList<Resource> After(IEnumerable<Resource> after) => after.Prepend(Reached).ToArray();

    private ConnectionArgs Connection() => _login.To(_address, HostKey);
}
