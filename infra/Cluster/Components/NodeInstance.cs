using MySqlHa.Infra.Plan;
using Pulumi;
using Aws = Pulumi.Aws;

namespace MySqlHa.Infra.Components;

/// <summary>A node's running EC2 instance, with its attached volumes and its address.</summary>
internal sealed class NodeInstance
{
    /// <param name="firstKey">The host key in the user data, which is valid until the machine has made its own.</param>
    /// <param name="previous">The step that must succeed before this instance is created or modified; null: none.</param>
    public NodeInstance(
        ClusterPlan plan, PlannedNode node, MachineSetup setup, Aws.Ebs.Volume volume, SshKeyPair firstKey, Resource? previous,
        Resource parent)
    {
        var name = plan.Resource($"{node.Name}-machine");
        var type = node.KeepsType ?? plan.Settings.InstanceType;
        // Recorded before the machine is modified, so that the next machine waits for this one even if the modification fails.
        var change = Change.Of(name, parent, type, plan.Settings.RootGb);
        var instance = new Aws.Ec2.Instance(name, ArgsOf(plan, node, setup, type, firstKey), new CustomResourceOptions
        {
            Parent = parent,
            // Two machines cannot have the same address.
            DeleteBeforeReplace = true,
            // A newer image or another key must not replace all machines at once. The provider also mistakes an Elastic IP for an address
            // assigned at launch, and would replace the machine when that is removed.
            IgnoreChanges = { "ami", "userData", "keyName", "placementGroup", "tenancy", "associatePublicIpAddress" },
            // Create the volume first: later runs find a node by its volume.
            DependsOn = new Resource?[] { setup.Network, volume, change, previous }.OfType<Resource>().ToArray(),
        });
        (Id, ChangeId) = (instance.Id, change.Id);
        Scratch = ScratchVolume.Of(plan, node, instance, parent);
        Attachment = new Aws.Ec2.VolumeAttachment(plan.Resource($"{node.Name}-attachment"), new Aws.Ec2.VolumeAttachmentArgs
        {
            DeviceName = "/dev/sdf",
            InstanceId = instance.Id,
            VolumeId = volume.Id,
            // Stopping the machine ends mysqld and unmounts the volume before it is detached.
            StopInstanceBeforeDetaching = true,
        }, new CustomResourceOptions
        {
            Parent = parent,
            DeleteBeforeReplace = true,
            // Orders the deletion: removing this attachment stops the machine, which unmounts the scratch volume.
            DependsOn = new Resource?[] { Scratch?.Attachment }.OfType<Resource>().ToArray(),
        });
        // Detaching a volume stops the machine, as does a type change that AWS rejects. This resource restarts the machine, also on the
        // next up, which refreshes first. It uses the attachment's instance id, so a new attachment causes a new start.
        Running = new Aws.Ec2TransitGateway.InstanceState(
            plan.Resource($"{node.Name}-running"),
            new Aws.Ec2TransitGateway.InstanceStateArgs { InstanceId = Attachment.InstanceId, State = "running" },
            new CustomResourceOptions { Parent = parent, DependsOn = { Attachment } });
        Address = plan.Settings.PublicAddresses
            // An Elastic IP survives a stop, start or replacement. AWS may give an auto-assigned address to someone else.
            ? new Aws.Ec2.Eip(
                plan.Resource($"{node.Name}-address"),
                new Aws.Ec2.EipArgs { Domain = "vpc", Instance = instance.Id, Tags = Tags.Of(plan, node.Name) },
                new CustomResourceOptions { Parent = parent, DependsOn = { setup.Network } }).PublicIp
            : instance.Id.Apply(_ => node.PrivateIp);
    }

    public Output<string> Id { get; }

    /// <summary>Changes with the instance type and the size of the system disk.</summary>
    public Output<string> ChangeId { get; }

    /// <summary>Null without a scratch volume.</summary>
    public ScratchVolume? Scratch { get; }

    /// <summary>The attachment of the data volume.</summary>
    public Aws.Ec2.VolumeAttachment Attachment { get; }

    /// <summary>The resource after which the instance runs.</summary>
    public Resource Running { get; }

    /// <summary>The public address, or else the private one.</summary>
    public Output<string> Address { get; }

    private static Aws.Ec2.InstanceArgs ArgsOf(ClusterPlan plan, PlannedNode node, MachineSetup setup, string type, SshKeyPair firstKey)
    {
        var (settings, firewall) = (plan.Settings, setup.Firewall);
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

        return new Aws.Ec2.InstanceArgs
        {
            Ami = setup.Image,
            InstanceType = type,
            SubnetId = setup.Network.SubnetIn(node.Zone),
            PrivateIp = node.PrivateIp,
            VpcSecurityGroupIds = groups.ToArray(),
            // If unset, the subnet decides.
            AssociatePublicIpAddress = settings.PublicAddresses ? null : false,
            IamInstanceProfile = setup.Profile,
            PlacementGroup = settings.Existing.PlacementGroup.OrNothing(),
            Tenancy = settings.Tenancy == "default" ? null : (InputUnion<string, Aws.Ec2.Tenancy>)settings.Tenancy,
            KeyName = setup.Login.KeyName,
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
        };
    }
}
