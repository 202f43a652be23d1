using MySqlHa.Infra.Plan;
using Pulumi;
using Pulumi.Command.Remote.Inputs;
using Aws = Pulumi.Aws;
using Remote = Pulumi.Command.Remote;

namespace MySqlHa.Infra.Components;

/// <summary>One machine, with a separate data volume that a replacement machine takes over.</summary>
internal sealed class NodeMachine : ComponentResource
{
    private readonly ClusterPlan _plan;
    private readonly Login _login;
    private readonly Aws.Ec2.Instance _instance;
    private readonly Remote.Command _reached;

    /// <param name="profile">Instance profile; null: none.</param>
    /// <param name="previous">The machine that must be healthy before this one is touched; null: none.</param>
    public NodeMachine(
        PlannedNode node, ClusterPlan plan, ClusterNetwork network, ClusterFirewall firewall, Login login, string image,
        Input<string>? profile, NodeMachine? previous, ComponentResourceOptions? options = null)
        : base("mysqlha:infra:NodeMachine", plan.Resource(node.Name), options)
    {
        var settings = plan.Settings;
        Node = node;
        (_plan, _login) = (plan, login);
        var firstKey = new SshKeyPair($"{node.Name}-host-key", plan, protect: false, new ComponentResourceOptions { Parent = this });
        var data = ExistingVolumes.PartOf(node.Name);
        var tags = Tags.Of(plan, data);
        foreach (var (key, value) in ExistingVolumes.TagsOf(plan, node))
        {
            tags[key] = value;
        }

        var (size, grown) = Monitoring.SizeOf(settings, node, "data", settings.DataGb);
        var volume = new Aws.Ebs.Volume(plan.Resource(data), new Aws.Ebs.VolumeArgs
        {
            AvailabilityZone = node.Zone,
            Type = "gp3",
            Size = size,
            Iops = settings.Iops.OrNothing(),
            Throughput = settings.Throughput.OrNothing(),
            Encrypted = true,
            KmsKeyId = settings.Existing.KmsKeyId.OrNothing(),
            FinalSnapshot = true,
            Tags = tags,
        }, new CustomResourceOptions
        {
            Parent = this,
            Protect = settings.ProtectData ? true : null,
            // A volume that would leave no snapshot stays itself.
            RetainOnDelete = settings.HasNewDefaults ? null : true,
            // Wait for the zone's subnet, so that an unavailable zone leaves no volume behind.
            DependsOn = { network },
            // Changing the zone or key would replace the volume with an empty one. The plan never does that; this is a safeguard.
            // Volumes of 0.1.0 lack finalSnapshot. To change it alone, the provider sends an empty ModifyVolume, which is refused.
            IgnoreChanges = ["availabilityZone", "kmsKeyId", "finalSnapshot", .. grown],
            // The final snapshot takes most of this time.
            CustomTimeouts = new CustomTimeouts { Delete = TimeSpan.FromHours(6) },
        });
        // Recorded before the machine is modified, so that the next machine waits for this one even if the modification fails.
        var type = node.KeepsType ?? settings.InstanceType;
        var change = Change.Of(plan.Resource($"{node.Name}-machine"), this, type, settings.RootGb);
        var machineTags = Tags.Of(plan, node.Name);
        List<Input<string>> groups = [firewall.GroupId, .. settings.Existing.SecurityGroupIds];
        if (firewall.SecondGroupId is { } second)
        {
            groups.Add(second);
            machineTags[ClusterFirewall.SecondGroupTag] = "yes";
        }

        if (Openings.HasRoomForCustomGroup(settings))
        {
            groups.Add(firewall.CustomGroupId);
        }

        _instance = new Aws.Ec2.Instance(plan.Resource($"{node.Name}-machine"), new Aws.Ec2.InstanceArgs
        {
            Ami = image,
            InstanceType = type,
            SubnetId = network.SubnetIn(node.Zone),
            PrivateIp = node.PrivateIp,
            VpcSecurityGroupIds = groups.ToArray(),
            // If unset, the subnet decides.
            AssociatePublicIpAddress = settings.PublicAddresses ? null : false,
            IamInstanceProfile = profile,
            PlacementGroup = settings.Existing.PlacementGroup.OrNothing(),
            Tenancy = settings.Tenancy == "default" ? null : (InputUnion<string, Aws.Ec2.Tenancy>)settings.Tenancy,
            KeyName = login.KeyName,
            UserData = Output.Tuple(firstKey.PrivateKey, firstKey.PublicKey).Apply(key => UserData.Render(node, key.Item1, key.Item2)),
            RootBlockDevice = new Aws.Ec2.Inputs.InstanceRootBlockDeviceArgs
            {
                VolumeType = "gp3",
                VolumeSize = settings.RootGb,
                Encrypted = true,
                KmsKeyId = settings.Existing.KmsKeyId.OrNothing(),
                DeleteOnTermination = true,
            },
            MetadataOptions = new Aws.Ec2.Inputs.InstanceMetadataOptionsArgs
            {
                HttpEndpoint = "enabled",
                HttpTokens = "required",
                HttpPutResponseHopLimit = 1,
            },
            Tags = machineTags,
        }, new CustomResourceOptions
        {
            Parent = this,
            // Two machines cannot have the same address.
            DeleteBeforeReplace = true,
            // A newer image or another key must not replace all machines at once. The provider also mistakes an Elastic IP for an address
            // assigned at launch, and would replace the machine when that is removed.
            IgnoreChanges = { "ami", "userData", "keyName", "placementGroup", "tenancy", "associatePublicIpAddress" },
            // Create the volume first: later runs find a node by its volume.
            DependsOn = new Resource?[] { network, volume, change, previous?._reached }.OfType<Resource>().ToArray(),
        });
        Scratch = ScratchVolume.Of(plan, node, _instance, this);
        var attachment = new Aws.Ec2.VolumeAttachment(plan.Resource($"{node.Name}-attachment"), new Aws.Ec2.VolumeAttachmentArgs
        {
            DeviceName = "/dev/sdf",
            InstanceId = _instance.Id,
            VolumeId = volume.Id,
            // Stopping the machine ends mysqld and unmounts the volume before it is detached.
            StopInstanceBeforeDetaching = true,
        }, new CustomResourceOptions
        {
            Parent = this,
            DeleteBeforeReplace = true,
            // Orders the deletion: removing this attachment stops the machine, which unmounts the scratch volume.
            DependsOn = new Resource?[] { Scratch?.Attachment }.OfType<Resource>().ToArray(),
        });
        // Detaching a volume stops the machine, as does a type change that AWS rejects. This resource restarts it, also on the next up,
        // which refreshes first. It uses the attachment's instance id, so a new attachment causes a new start.
        var running = new Aws.Ec2TransitGateway.InstanceState(
            plan.Resource($"{node.Name}-running"),
            new Aws.Ec2TransitGateway.InstanceStateArgs { InstanceId = attachment.InstanceId, State = "running" },
            new CustomResourceOptions { Parent = this, DependsOn = { attachment } });
        Address = settings.PublicAddresses
            // An Elastic IP survives a stop, start or replacement. AWS may give an auto-assigned address to someone else.
            ? new Aws.Ec2.Eip(
                plan.Resource($"{node.Name}-address"),
                new Aws.Ec2.EipArgs { Domain = "vpc", Instance = _instance.Id, Tags = Tags.Of(plan, node.Name) },
                new CustomResourceOptions { Parent = this, DependsOn = { network } }).PublicIp
            : _instance.Id.Apply(_ => node.PrivateIp);
        VolumeId = volume.Id;
        var ownKey = OncePerMachine(
            "own-host-key", login.To(Address, firstKey.PublicKey), Steps.NewHostKey(plan, node), [attachment, running, network]);
        // The login's private key makes all outputs of a step secret.
        HostKey = Output.Unsecret(ownKey.Stdout.Apply(key => key.Trim()));
        _reached = new Remote.Command(plan.Resource($"{node.Name}-reach"), new Remote.CommandArgs
        {
            Connection = Connection(),
            Create = Shell.Runner,
            Stdin = Steps.Reach(plan, node),
            Triggers = new object[] { _instance.Id, change.Id, attachment.Id },
            Logging = Remote.Logging.Stderr,
            AddPreviousOutputInEnv = false,
        }, new CustomResourceOptions
        {
            Parent = this,
            DependsOn = { attachment, running, network },
            // Rerun only after the machine changed. Waiting for a node that a bad setting keeps out of the cluster would block the
            // corrected setting.
            IgnoreChanges = { "connection", "create", "stdin" },
        });
        RegisterOutputs();
    }

    public PlannedNode Node { get; }

    public Output<string> VolumeId { get; }

    /// <summary>Null without a scratch volume.</summary>
    internal ScratchVolume? Scratch { get; }

    /// <summary>The id of this node's current machine.</summary>
    public Output<string> InstanceId => _instance.Id;

    /// <summary>The public address, or else the private one. Stable for as long as the node is in the plan.</summary>
    public Output<string> Address { get; }

    /// <summary>The host key that the machine has made, as an authorized_keys line.</summary>
    public Output<string> HostKey { get; }

    /// <summary>It comes last, so the state has the new key, and the program of 0.6.0 can still take back a failed rollout.</summary>
    public void RetireFirstHostKey(Resource rolledOut) =>
        _ = OncePerMachine("retire-host-key", Connection(), Steps.RetireHostKey(_plan, Node), [rolledOut], HostKey);

    /// <summary>Runs a step once the machine is reachable. Reruns on a replacement machine and on each change.</summary>
    /// <param name="change">Ids of recorded changes (<see cref="Change"/>), or of other resources that the step depends on.</param>
    public Remote.Command Step(string name, Input<string> text, Resource parent, IEnumerable<Resource> after, params object[] change) =>
        Run(name, Shell.Runner, text, parent, after, change, []);

    /// <summary>Runs a command once per machine and change, always with its first input. Secret input stays secret.</summary>
    public Remote.Command Once(
        string name, string command, Input<string> stdin, Resource parent, IEnumerable<Resource> after, params object[] change) =>
        Run(name, command, stdin, parent, after, change, ["stdin"]);

    /// <summary>Runs a command once per machine and input. Secret input stays secret.</summary>
    public Remote.Command PerInput(string name, string command, Input<string> stdin, Resource parent, IEnumerable<Resource> after) =>
        Run(name, command, stdin, parent, after, [], []);

    /// <summary>Runs a step until it has succeeded once. Neither a change nor a new machine reruns it.</summary>
    internal Remote.Command OncePerCluster(string name, Input<string> text, Resource parent, IEnumerable<Resource> after) => new(
        _plan.Resource(name),
        new Remote.CommandArgs { Connection = Connection(), Create = Shell.Runner, Stdin = text, AddPreviousOutputInEnv = false },
        new CustomResourceOptions { Parent = parent, DependsOn = After(after), IgnoreChanges = { "connection", "create", "stdin" } });

    /// <summary>Reads a secret from a command's output, once. Changing the command or the address does not rerun it.</summary>
    /// <param name="stdin">What the command reads; null: nothing.</param>
    /// <param name="of">Ids of the resources that the secret belongs to. It is reread if they change.</param>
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
        new(_plan.Resource($"{Node.Name}-{name}"), new Remote.CopyToRemoteArgs
        {
            Connection = Connection(),
            Source = source,
            RemotePath = path,
            Triggers = new object[] { version, _instance.Id },
        }, new CustomResourceOptions
        {
            Parent = parent,
            DependsOn = After(after),
            // Two machines that build the same sources may not get the same bytes: the version alone decides.
            // An update in place would return the ignored asset without its path, which the SDK refuses.
            IgnoreChanges = { "source", "connection", "remotePath" },
        });

    private Remote.Command Run(
        string name, string command, Input<string> stdin, Resource parent, IEnumerable<Resource> after, IEnumerable<object> change,
        List<string> ignored) => new(
        _plan.Resource($"{Node.Name}-{name}"),
        new Remote.CommandArgs
        {
            Connection = Connection(),
            Create = command,
            Stdin = stdin,
            Triggers = change.Prepend(_instance.Id).ToArray(),
            Logging = Remote.Logging.StdoutAndStderr,
            AddPreviousOutputInEnv = false,
        },
        new CustomResourceOptions { Parent = parent, DependsOn = After(after), IgnoreChanges = ignored });

    private Remote.Command OncePerMachine(string name, ConnectionArgs connection, string text, Resource[] after, params object[] change) =>
        new(_plan.Resource($"{Node.Name}-{name}"), new Remote.CommandArgs
        {
            Connection = connection,
            Create = Shell.Runner,
            Stdin = text,
            Triggers = change.Prepend(_instance.Id).ToArray(),
            Logging = Remote.Logging.Stderr,
            AddPreviousOutputInEnv = false,
        }, new CustomResourceOptions { Parent = this, DependsOn = after, IgnoreChanges = { "connection", "create", "stdin" } });

    private InputList<Resource> After(IEnumerable<Resource> after) => after.Prepend(_reached).ToArray();

    private ConnectionArgs Connection() => _login.To(Address, HostKey);
}
