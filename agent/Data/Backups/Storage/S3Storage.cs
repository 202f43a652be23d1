using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.CredentialManagement;
using Amazon.S3;
using Amazon.S3.Model;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>
/// Stores backups in a bucket of AWS, or of another service with the S3 protocol. The SDK retries calls that fail at once. This class adds
/// timeouts, retries after a timeout, and messages for the operator. Only this class uses the SDK.
/// </summary>
internal sealed partial class S3Storage(string bucket, string prefix, S3Options options)
    : IBackupStorage
{
    /// <summary>The number of attempts if a call hangs or its connection breaks. Another connection may work.</summary>
    private const int Attempts = 3;

    /// <summary>In bytes per second. A slower connection counts as broken.</summary>
    private const int SlowestRate = 256 * 1024;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private readonly string _prefix = prefix.Length == 0 ? "" : prefix + "/";

    /// <summary>
    /// Whether the service supports writes on the condition that the object does not exist. AWS does; null: not tried yet.
    /// </summary>
    private bool? _knowsConditions = options.Endpoint is null ? true : null;

    private bool _takesChecksums = true;
    private AmazonS3Client? _client;

    private enum Put
    {
        Written,
        Exists,
        ConditionRefused,
        ChecksumRefused,
    }

    public string Place => $"s3://{bucket}{(prefix.Length == 0 ? "" : "/")}{prefix}";

    public bool IgnoresConditions => _knowsConditions is false;

    public async Task<bool> PutAsync(
        string name, ReadOnlyMemory<byte> content, CancellationToken cancellation)
    {
        if (_knowsConditions is not true && await FindAsync(name, cancellation) is not null)
        {
            return false;
        }

        var put = await SendAsync(name, content, conditional: !IgnoresConditions, cancellation);
        if (put == Put.ChecksumRefused)
        {
            _takesChecksums = false; // the signature still covers the content
            put = await SendAsync(name, content, conditional: !IgnoresConditions, cancellation);
        }

        if (put == Put.ConditionRefused)
        {
            _knowsConditions = false;
            put = await SendAsync(name, content, conditional: false, cancellation);
        }
        else if (put == Put.Written && _knowsConditions is null)
        {
            await ProbeConditionsAsync(name, content, cancellation);
        }

        return put == Put.Written;
    }

    public Task<byte[]?> GetAsync(string name, CancellationToken cancellation) => GetAsync(name, null, cancellation);

    /// <param name="version">Null: the current one.</param>
    public Task<byte[]?> GetAsync(string name, string? version, CancellationToken cancellation) =>
        CallAsync($"read '{name}'", 0, (client, limit) => ReadAsync(client, name, version, limit), cancellation);

    public Task DeleteAsync(string name, CancellationToken cancellation) =>
        CallAsync($"delete '{name}'", 0, async (client, limit) =>
        {
            var request = new DeleteObjectRequest { BucketName = bucket, Key = _prefix + name };
            return await client.DeleteObjectAsync(request, limit.Token);
        }, cancellation);

    public ValueTask DisposeAsync()
    {
        _client?.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Some services accept the condition and ignore it. Writing the same bytes again shows that, and does no harm.</summary>
    private async Task ProbeConditionsAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellation)
    {
        Put again;
        try
        {
            again = await SendAsync(name, content, conditional: true, cancellation);
        }
        catch (BackupStorageException e) when (e.IsThrottled)
        {
            // R2 takes one write a second for each name.
            await Task.Delay(TimeSpan.FromSeconds(1), cancellation);
            again = await SendAsync(name, content, conditional: true, cancellation);
        }

        _knowsConditions = again == Put.Exists;
    }

    private async Task<byte[]?> ReadAsync(
        AmazonS3Client client, string name, string? version, CancellationTokenSource limit)
    {
        try
        {
            var request = new GetObjectRequest { BucketName = bucket, Key = _prefix + name, VersionId = version };
            using var answer = await client.GetObjectAsync(request, limit.Token);
            if (answer.ContentLength > StoredObject.Longest)
            {
                var why = $"has {answer.ContentLength} bytes: too large for a backup object";
                throw new BackupDamagedException(name, why);
            }

            limit.CancelAfter(TimeoutFor(answer.ContentLength));
            var content = new byte[answer.ContentLength];
            await answer.ResponseStream.ReadExactlyAsync(content, limit.Token);
            return content;
        }
        catch (AmazonS3Exception e)
            when (e is { StatusCode: HttpStatusCode.NotFound, ErrorCode: not "NoSuchBucket" })
        {
            return null;
        }
    }

    /// <summary>
    /// Sends the content as one signed body, because R2 and Ceph refuse the chunks that the SDK makes by default. If the response to an
    /// attempt was lost, the next attempt finds the object that the first one wrote.
    /// </summary>
    private Task<Put> SendAsync(
        string name, ReadOnlyMemory<byte> content, bool conditional, CancellationToken cancellation)
    {
        var bytes = MemoryMarshal.TryGetArray(content, out var part) ? part : content.ToArray();
        var checksum = _takesChecksums ? ChecksumOf(content.Span) : null;
        return CallAsync($"write '{name}'", content.Length, async (client, limit) =>
        {
            using var body = new MemoryStream(bytes.Array!, bytes.Offset, bytes.Count, false);
            try
            {
                _ = await client.PutObjectAsync(new PutObjectRequest
                {
                    BucketName = bucket,
                    Key = _prefix + name,
                    InputStream = body,
                    AutoCloseStream = false,
                    UseChunkEncoding = false,
                    ChecksumSHA256 = checksum,
                    ContentType = "application/octet-stream",
                    IfNoneMatch = conditional ? "*" : null,
                }, limit.Token);
                return Put.Written;
            }
            catch (AmazonS3Exception e)
                when (conditional && e.StatusCode == HttpStatusCode.PreconditionFailed)
            {
                return Put.Exists;
            }
            catch (AmazonS3Exception e)
                when (checksum is not null && RefusesHeader(e, "x-amz-checksum"))
            {
                return Put.ChecksumRefused;
            }
            catch (AmazonS3Exception e) when (conditional && RefusesCondition(e))
            {
                return Put.ConditionRefused;
            }
        }, cancellation);
    }

    private async Task<T> CallAsync<T>(
        string what,
        long length,
        Func<AmazonS3Client, CancellationTokenSource, Task<T>> call,
        CancellationToken cancellation)
    {
        var wasDenied = false;
        for (var attempt = 1; ; attempt++)
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            limit.CancelAfter(TimeoutFor(length));
            try
            {
                // While the SDK looks for credentials it may block, and ignore the cancellation token.
                var calling = Task.Run(() => call(_client ??= Connect(), limit), limit.Token);
                return await calling.WaitAsync(limit.Token);
            }
            catch (Exception e) when (!cancellation.IsCancellationRequested
                && e is not (BackupStorageException or BackupDamagedException))
            {
                var isDenied = e is AmazonS3Exception s3 && Classify(s3).Problem == StorageProblem.Denied;
                if (isDenied && !wasDenied)
                {
                    // Credentials may be valid for an hour only, and a copy may take longer. The next attempt reads them again.
                    wasDenied = true;
                    _client = null;
                }
                else if (attempt >= Attempts || !IsTransient(e))
                {
                    throw ToException(what, e);
                }
            }

            await Task.Delay(Pause * attempt, cancellation);
        }
    }

    /// <summary>The timeout of one attempt.</summary>
    private TimeSpan TimeoutFor(long length) =>
        (options.Timeout / Attempts) + TimeSpan.FromSeconds((double)length / SlowestRate);

    private AmazonS3Client Connect()
    {
        var config = new AmazonS3Config
        {
            ConnectTimeout = options.Timeout / Attempts / 2,
            MaxErrorRetry = 2,
            RetryMode = RequestRetryMode.Standard,
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        if (options.Endpoint is { } endpoint)
        {
            config.ServiceURL = endpoint.ToString();
            config.ForcePathStyle = true;
            config.AuthenticationRegion = options.Region ?? "us-east-1";
        }
        else if (options.Region is { } region)
        {
            config.RegionEndpoint = RegionEndpoint.GetBySystemName(region);
        }

        return options.Credentials is { } file
            ? new S3Client(CredentialsOf(file), config)
            : new S3Client(config);
    }

    private BackupStorageException Refused(string why) =>
        new(StorageProblem.Denied, $"{Place} cannot be used: {why}");

    private AWSCredentials CredentialsOf(string path)
    {
        try
        {
            var file = new SharedCredentialsFile(path);
            return file.TryGetProfile("default", out var profile)
                && AWSCredentialsFactory.TryGetAWSCredentials(profile, file, out var credentials)
                ? credentials
                : throw Refused($"the credentials file {path} has no usable profile 'default'");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Refused($"the credentials file {path} cannot be read: {FileTrouble.Of(e)}");
        }
        catch (Exception e) when (e is AmazonClientException or InvalidDataException)
        {
            // The message of this exception may quote the file.
            throw Refused($"the credentials file {path} is not in the format of the AWS tools");
        }
    }

    private static string ChecksumOf(ReadOnlySpan<byte> content) =>
        Convert.ToBase64String(SHA256.HashData(content));

    private static bool RefusesCondition(AmazonS3Exception e) =>
        e.StatusCode == HttpStatusCode.NotImplemented || RefusesHeader(e, "If-None-Match");

    private static bool RefusesHeader(AmazonS3Exception e, string header) =>
        e.StatusCode is HttpStatusCode.BadRequest or HttpStatusCode.NotImplemented
        && e.ErrorCode != "XAmzContentChecksumMismatch"
        && e.Message.Contains(header, StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether another attempt may succeed. The SDK has already retried other errors.</summary>
    private static bool IsTransient(Exception e) => e switch
    {
        AmazonS3Exception s3 => s3.StatusCode == HttpStatusCode.Conflict,
        OperationCanceledException or IOException => true,
        _ => false,
    };

    private BackupStorageException ToException(string what, Exception e)
    {
        const StorageProblem Unavailable = StorageProblem.Unavailable;
        var seconds = options.Timeout.TotalSeconds;
        var (problem, why) = e switch
        {
            AmazonS3Exception s3 => Classify(s3),
            OperationCanceledException => (
                Unavailable,
                FormattableString.Invariant($"the service did not answer within {seconds:0.#} s")),
            _ when Cause<SocketException>(e) is { } socket =>
                (Unavailable, $"the service cannot be reached ({socket.SocketErrorCode})"),
            IOException or HttpRequestException => (Unavailable, "the connection broke"),
            AmazonClientException when Cause<HttpRequestException>(e) is not null =>
                (Unavailable, "the connection broke"),
            _ when Cause<AmazonServiceException>(e) is { StatusCode: >= HttpStatusCode.BadRequest and < HttpStatusCode.InternalServerError }
                refusal => (
                StorageProblem.Denied,
                $"the role or login was refused ({PlainText.OneLine(refusal.ErrorCode ?? "")}): check the profile, or run 'aws sso login'"),
            AmazonClientException => (
                StorageProblem.Denied,
                "there are no credentials, or no region:"
                + " name them in 'backup: credentials:' and 'backup: region:', or run 'aws sso login' if you use SSO"),
            _ => (Unavailable, $"the program failed ({e.GetType().Name})"),
        };
        if (problem == StorageProblem.Denied)
        {
            // The next call reads the credentials again, because they may have changed.
            _client = null;
        }

        var status = (int?)(e as AmazonS3Exception)?.StatusCode;
        return new BackupStorageException(problem, $"{Place}: cannot {what}: {why}")
        {
            IsThrottled = status is 429 or 500 or 502 or 503 or 504,
        };
    }

    private (StorageProblem Problem, string Why) Classify(AmazonS3Exception e)
    {
        var code = string.IsNullOrEmpty(e.ErrorCode)
            ? $"HTTP {(int)e.StatusCode}"
            : PlainText.OneLine(e.ErrorCode);
        var said = e.Message[..Math.Min(e.Message.Length, 200)];
        return (e.StatusCode, code) switch
        {
            (_, "NoSuchBucket") => (StorageProblem.Missing, $"there is no bucket '{bucket}'"),
            (HttpStatusCode.InsufficientStorage, _)
                or (_, "QuotaExceeded" or "XMinioStorageFull" or "XMinioAdminBucketQuotaExceeded") =>
                (StorageProblem.Full, $"no space is left ({code})"),
            (_, "RequestTimeTooSkewed") => (
                StorageProblem.Denied,
                "this machine's clock is wrong by more than 15 minutes: correct it"),
            (HttpStatusCode.Moved, _) or (_, "AuthorizationHeaderMalformed") => (
                StorageProblem.Denied,
                $"the bucket is in another region ({code}): name it in 'backup: region:'"),
            (HttpStatusCode.Forbidden or HttpStatusCode.Unauthorized, _)
                or (_, "ExpiredToken" or "InvalidToken") =>
                (StorageProblem.Denied, $"the credentials do not allow it ({code})"),
            (HttpStatusCode.BadRequest or HttpStatusCode.NotImplemented, _) =>
                (StorageProblem.Unavailable, $"the service answered {code}: {Quoted.Of(said)}"),
            _ => (StorageProblem.Unavailable, $"the service answered {code}"),
        };
    }

    private static T? Cause<T>(Exception? e) where T : Exception =>
        e is null or T ? (T?)e : Cause<T>(e.InnerException);
}
