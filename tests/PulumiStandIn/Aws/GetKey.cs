namespace Pulumi.Aws.Kms;

/// <summary>Finds one key.</summary>
public static class GetKey
{
    public static Task<GetKeyResult> InvokeAsync(GetKeyArgs? args = null, InvokeOptions? options = null) =>
        Deployment.Instance.InvokeAsync<GetKeyResult>("aws:kms/getKey:getKey", args ?? new GetKeyArgs(), options);
}

public sealed class GetKeyArgs : InvokeArgs
{
    [Input("keyId", required: true)]
    public string? KeyId { get; set; }
}

[OutputType]
public sealed class GetKeyResult
{
    public readonly string Arn;

    public readonly bool Enabled;

    public readonly string KeyState;

    [OutputConstructor]
    private GetKeyResult(string arn, bool enabled, string keyState) =>
        (Arn, Enabled, KeyState) = (arn, enabled, keyState);
}
