using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Amazon.S3;
using Amazon.S3.Internal;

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
