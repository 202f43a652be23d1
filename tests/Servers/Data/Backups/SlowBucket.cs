using System.Globalization;
using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using MySqlHa.Backups;
using MySqlHa.Tests.Fixtures.Backups;

namespace MySqlHa.Tests.Servers.Backups;

/// <summary>Serves a storage for reading with S3's protocol on 127.0.0.1. Each request waits 30 ms.</summary>
internal sealed class SlowBucket(IBackupStorage storage)
{
    private int _requests;

    public int Requests => _requests;

    public async Task<WebApplication> StartAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        _ = builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        var app = builder.Build();
        app.Run(AnswerAsync);
        await app.StartAsync();
        return app;
    }

    private async Task AnswerAsync(HttpContext context)
    {
        _ = Interlocked.Increment(ref _requests);
        await Task.Delay(30);
        var (request, response) = (context.Request, context.Response);
        var content = request.Query.ContainsKey("list-type") ? Encoding.UTF8.GetBytes(await ListAsync(request.Query))
            : await storage.GetAsync(request.Path.Value![(S3Server.Bucket.Length + 2)..], default);
        (response.StatusCode, response.ContentLength) = content is null ? (404, 0) : (200, content.Length);
        await response.Body.WriteAsync(request.Method == "HEAD" ? null : content);
    }

    private async Task<string> ListAsync(IQueryCollection query)
    {
        var prefix = $"{query["prefix"]}";
        if (query.ContainsKey("delimiter"))
        {
            var folders = await storage.FoldersAsync(prefix, default);
            return Result(folders.Select(folder => $"<CommonPrefixes><Prefix>{prefix}{folder}/</Prefix></CommonPrefixes>"));
        }

        var limit = int.Parse((string?)query["max-keys"] ?? "1000", CultureInfo.InvariantCulture);
        var found = await storage.ListAsync(prefix, (string?)query["continuation-token"] ?? $"{query["start-after"]}", default)
            .Take(limit + 1).ToListAsync();
        var more = found.Count > limit ? $"<IsTruncated>true</IsTruncated><NextContinuationToken>{found[^2].Name}</NextContinuationToken>"
            : "";
        return Result(found.Take(limit).Select(o =>
            $"<Contents><Key>{o.Name}</Key><Size>{o.Length}</Size><LastModified>{o.Written:s}Z</LastModified></Contents>").Append(more));

        static string Result(IEnumerable<string> parts) => $"<ListBucketResult>{string.Concat(parts)}</ListBucketResult>";
    }
}
