using Pulumi;
using Aws = Pulumi.Aws;
using Local = Pulumi.Command.Local;
using Remote = Pulumi.Command.Remote;

namespace MySqlHa.Tests.Infra.DayTwo;

/// <summary>Removes safeguards from the stack, so that tests can show that the judge detects the damage.</summary>
internal static class StackMutants
{
    /// <summary>A failed step is not run again after the configuration is reverted.</summary>
    public static ResourceTransformationResult? WithoutNotedChanges(ResourceTransformationArgs args)
    {
        if (args.Args is Local.CommandArgs command && Named(args, "-change"))
        {
            command.Triggers = new object[] { "none" };
        }

        return null;
    }

    /// <summary>A data volume follows its node to another zone, and does not wait for the subnet there.</summary>
    public static ResourceTransformationResult? WithVolumesThatMove(ResourceTransformationArgs args)
    {
        if (args.Args is Aws.Ebs.VolumeArgs)
        {
            args.Options.IgnoreChanges = [];
            args.Options.DependsOn = new InputList<Resource>();
        }

        return null;
    }

    /// <summary>The stack does not wait for a machine after modifying it.</summary>
    public static ResourceTransformationResult? WithoutWaiting(ResourceTransformationArgs args)
    {
        if (args.Args is Remote.CommandArgs command && Named(args, "-reach"))
        {
            command.Triggers = new object[] { "none" };
        }

        return null;
    }

    /// <summary>A later release replaces the volumes, and the stack does not wait for a machine that lost its volume.</summary>
    public static ResourceTransformationResult? WithOtherVolumesAndNoWait(ResourceTransformationArgs args)
    {
        if (args.Args is Aws.Ebs.VolumeArgs volume)
        {
            volume.Encrypted = false;
        }

        return WithoutWaiting(args);
    }

    private static bool Named(ResourceTransformationArgs args, string ending) =>
        args.Resource.GetResourceName().EndsWith(ending, StringComparison.Ordinal);
}
