namespace Pulumi;

/// <summary>A program's view of the current run.</summary>
public sealed class DeploymentInstance
{
    private readonly Deployment _deployment;

    internal DeploymentInstance(Deployment deployment) => _deployment = deployment;

    public string StackName => _deployment.Options.StackName ?? "stack";

    public string ProjectName => _deployment.Options.ProjectName ?? "project";

    public string OrganizationName => _deployment.Options.OrganizationName ?? "organization";

    public string? RootDirectory => _deployment.Options.RootDirectory ?? "rootDirectory";

    /// <summary>Whether this is a preview.</summary>
    public bool IsDryRun => _deployment.Options.IsPreview ?? true;

    public async Task<T> InvokeAsync<T>(string token, InvokeArgs args, InvokeOptions? options = null) =>
        (T)(await _deployment.InvokeAsync<T>(token, args, options?.Parent).ConfigureAwait(false)).Value!;
}
