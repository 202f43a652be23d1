namespace Pulumi;

/// <summary>A provider with a configuration of its own.</summary>
public class ProviderResource(string package, string name, ResourceArgs? args)
    : CustomResource($"pulumi:providers:{package}", name, args);
