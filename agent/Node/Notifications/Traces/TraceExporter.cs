using System.Diagnostics;
using System.Globalization;
using System.Net.Http.Headers;
using MySqlHa.Model;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace MySqlHa.Notifications;

/// <summary>
/// Sends traces with OpenTelemetry's exporter. Only this class uses that library, so it is loaded with the first trace, and nothing else in
/// this process is traced. One thread creates the posts, and another one sends them.
/// </summary>
internal sealed class TraceExporter : IDisposable
{
    private const string Name = "mysqlha";
    private readonly ResponseRecorder _witness;
    private readonly HttpClient _http;
    private readonly OtlpTraceExporter _exporter;
    private readonly ActivitySource _source;
    private readonly TracerProvider _provider;

    /// <param name="view">The cluster, service group and node that every trace names.</param>
    public TraceExporter(TraceTarget target, ClusterView view)
    {
        _witness = new ResponseRecorder(target);
        _http = SendResult.Client(_witness);
        // All options are set here, because only the agent's configuration reads the environment variables for exporters.
        _exporter = new OtlpTraceExporter(new OtlpExporterOptions
        {
            Endpoint = target.Url,
            Protocol = target.Grpc ? OtlpExportProtocol.Grpc : OtlpExportProtocol.HttpProtobuf,
            Headers = null,
            Compression = OtlpExportCompression.None,
            TimeoutMilliseconds = (int)SendResult.Timeout.TotalMilliseconds,
            HttpClientFactory = () => _http,
        });
        _source = new ActivitySource(Name, target.Version);
        _provider = Sdk.CreateTracerProviderBuilder()
            .AddSource(Name)
            .SetSampler(new AlwaysOnSampler())
            .ConfigureResource(resource => resource
                .AddService(Name, null, target.Version, autoGenerateServiceInstanceId: false, view.Self.Hex)
                .AddAttributes(
                [
                    new("mysqlha.cluster_id", view.ClusterId),
                    new("mysqlha.service_group", view.ServiceGroup.ToString()),
                ]))
            .AddProcessor(new ManualProcessor(_exporter))
            .Build();
    }

    /// <summary>Null: the change of leader was not measured.</summary>
    /// <param name="code">The code of the event that reports the change.</param>
    public Post? PostOf(EpochView epoch, ClusterView view, string code) => ChangeTrace.Of(epoch, view, _source) is { } spans
        ? new Post($"the trace of epoch {epoch.Number}", code, cancellation => TryAsync(spans, cancellation))
        : null;

    public void Dispose()
    {
        _provider.Dispose();
        _source.Dispose();
        _http.Dispose();
    }

    private async ValueTask<SendResult> TryAsync(Activity[] spans, CancellationToken cancellation)
    {
        _witness.Begin(cancellation);
        // The export blocks until the collector answers, so it gets its own thread instead of one of the thread pool.
        var result = await Task.Factory.StartNew(
            () => _exporter.Export(new Batch<Activity>(spans, spans.Length)),
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        if (result == ExportResult.Success)
        {
            return new SendResult("");
        }

        cancellation.ThrowIfCancellationRequested();
        return _witness.Seen is { Taken: false } seen ? seen : new SendResult("OpenTelemetry's exporter could not send it");
    }

    /// <summary>
    /// Gives the exporter the provider's resource, but exports nothing itself: a whole trace is exported as one request, which may be
    /// repeated.
    /// </summary>
    private sealed class ManualProcessor(BaseExporter<Activity> exporter) : BaseExportProcessor<Activity>(exporter)
    {
        protected override void OnExport(Activity data)
        {
        }
    }

    /// <summary>
    /// Passes on the exporter's requests and reads the collector's responses, because the exporter only reports that it failed.
    /// </summary>
    private sealed class ResponseRecorder(TraceTarget target) : DelegatingHandler
    {
        /// <summary>Largest gRPC response in bytes; normally it is almost empty.</summary>
        private const int MaxResponseBytes = 1 << 20;

        private CancellationToken _cancellation;

        /// <summary>The result since <see cref="Begin"/>; null: no request was made, or it was cancelled.</summary>
        public SendResult? Seen { get; private set; }

        public void Begin(CancellationToken calledOff)
        {
            _cancellation = calledOff;
            Seen = null;
        }

        // May block, because the export has its own thread.
        protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken) =>
            SendAsync(request, cancellationToken).GetAwaiter().GetResult();

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            // The exporter's own option for headers is not used, because it cuts values at the first comma.
            foreach (var (name, value) in target.Headers)
            {
                _ = request.Headers.Remove(name);
                _ = request.Headers.TryAddWithoutValidation(name, value);
            }

            using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _cancellation);
            HttpResponseMessage? answer = null;
            try
            {
                answer = await base.SendAsync(request, either.Token);
                if (target.Grpc)
                {
                    // The gRPC status is in the trailers, after the content.
                    await answer.Content.LoadIntoBufferAsync(MaxResponseBytes, either.Token);
                }

                Seen = target.Grpc ? OfGrpc(answer) : SendResult.Of(answer);
                return answer;
            }
            catch (Exception e)
            {
                answer?.Dispose();
                Seen = SendResult.Of(e, _cancellation);
                throw;
            }
        }

        private static SendResult OfGrpc(HttpResponseMessage answer)
        {
            if (!answer.IsSuccessStatusCode)
            {
                return SendResult.Of(answer);
            }

            if (!int.TryParse(StatusIn(answer.Headers) ?? StatusIn(answer.TrailingHeaders), CultureInfo.InvariantCulture, out var number))
            {
                return new SendResult("it answers without a gRPC status");
            }

            var status = (GrpcStatus)number;
            return status == GrpcStatus.Ok ? new SendResult("") : new SendResult($"it answers {status}", IsRefusal(status));
        }

        private static string? StatusIn(HttpResponseHeaders headers) =>
            headers.TryGetValues("grpc-status", out var values) ? values.First() : null;

        /// <summary>The status codes that correspond to client errors in HTTP.</summary>
        private static bool IsRefusal(GrpcStatus status) => status is GrpcStatus.InvalidArgument or GrpcStatus.NotFound
            or GrpcStatus.AlreadyExists or GrpcStatus.PermissionDenied or GrpcStatus.FailedPrecondition or GrpcStatus.Unimplemented
            or GrpcStatus.Unauthenticated;

        /// <summary>In the order of gRPC's status codes, from 0.</summary>
        private enum GrpcStatus
        {
            Ok,
            Cancelled,
            Unknown,
            InvalidArgument,
            DeadlineExceeded,
            NotFound,
            AlreadyExists,
            PermissionDenied,
            ResourceExhausted,
            FailedPrecondition,
            Aborted,
            OutOfRange,
            Unimplemented,
            Internal,
            Unavailable,
            DataLoss,
            Unauthenticated,
        }
    }
}
