namespace Pulumi.Aws;

public sealed class Provider(string name) : ProviderResource("aws", name, null);
