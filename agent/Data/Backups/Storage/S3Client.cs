using System.Diagnostics.CodeAnalysis;
using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Amazon.S3;
using Amazon.S3.Internal;
using Amazon.SecurityToken;
using Amazon.SSO;
using Amazon.SSOOIDC;

namespace MySqlHa.Backups;

/// <summary>
/// The SDK's client, except that it does not repeat a request with an expired token. <see cref="S3Storage"/> does that once, after it has
/// read the credentials again. The SDK would upload each part twice more with the same file's token.
/// </summary>
internal sealed class S3Client : AmazonS3Client
{
    public S3Client(AmazonS3Config config)
        : base(config)
    {
    }

    public S3Client(AWSCredentials credentials, AmazonS3Config config)
        : base(credentials, config)
    {
    }

    // For a role, a web identity or SSO, the SDK creates these by their names, so the native build has to keep them. Registering a
    // client instead would not do: the SDK passes no source profile to it.
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(AmazonSecurityTokenServiceClient))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(AmazonSecurityTokenServiceConfig))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(AmazonSSOClient))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(AmazonSSOConfig))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(AmazonSSOOIDCClient))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(AmazonSSOOIDCConfig))]
    protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline)
    {
        base.CustomizeRuntimePipeline(pipeline);
        pipeline.ReplaceHandler<RetryHandler>(new RetryHandler(new Policy(Config)));
    }

    private sealed class Policy(IClientConfig config) : AmazonS3StandardRetryPolicy(config)
    {
        private const string ExpiredToken = "ExpiredToken";

        public override void NotifyError(IExecutionContext executionContext, Exception exception)
        {
            base.NotifyError(executionContext, exception);
            if (exception is AmazonS3Exception { ErrorCode: ExpiredToken })
            {
                executionContext.RequestContext.ContextAttributes[ExpiredToken] = true;
            }
        }

        public override bool CanRetry(IExecutionContext executionContext)
        {
            var isExpired = executionContext.RequestContext.ContextAttributes.ContainsKey(ExpiredToken);
            return !isExpired && base.CanRetry(executionContext);
        }
    }
}
