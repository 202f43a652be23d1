using System.Net;
using System.Runtime.CompilerServices;
using Amazon.S3;
using Amazon.S3.Model;

namespace MySqlHa.Backups;

internal sealed partial class S3Storage
{
    /// <summary>Searches need only the first name after another one, so their first page has no more.</summary>
    public IAsyncEnumerable<StoredObject> ListAsync(string prefix, string after, CancellationToken cancellation) =>
        PagesAsync(prefix, after, after.Length > 0 ? 1 : null, null, cancellation).SelectMany(ObjectsOf)
            .Where(found => string.CompareOrdinal(found.Name, after) > 0); // not every service supports StartAfter

    public async Task<IReadOnlyList<string>> FoldersAsync(string prefix, CancellationToken cancellation) =>
        await PagesAsync(prefix, "", null, "/", cancellation)
            .SelectMany(page => (page.CommonPrefixes ?? []).Concat(page.S3Objects?.Select(o => o.Key) ?? []))
            .Select(key => key[(_prefix.Length + prefix.Length)..].Split('/')).Where(parts => parts is [{ Length: > 0 }, _, ..])
            .Select(parts => parts[0]).Distinct().ToListAsync(cancellation);

    public async Task<IReadOnlyList<StoredObject>> FindAsync(IReadOnlyList<string> names, CancellationToken cancellation)
    {
        if (names is [var only])
        {
            return await FindAsync(only, cancellation) is { } one ? [one] : [];
        }

        var (first, found) = (names[0], new List<StoredObject>());
        var before = first[^1] == '0' ? first[..^1] : first[..^1] + (char)(first[^1] - 1);
        await foreach (var page in PagesAsync(first[..(first.LastIndexOf('/') + 1)], before, names.Count, null, cancellation))
        {
            found.AddRange(ObjectsOf(page));
            if (found is [.., var last] && string.CompareOrdinal(last.Name, names[^1]) >= 0)
            {
                break;
            }
        }

        return [.. found.IntersectBy(names, o => o.Name)];
    }

    public async Task<long?> OldVersionBytesAsync(string prefix, CancellationToken cancellation)
    {
        var (request, bytes) = (new ListVersionsRequest { BucketName = bucket, Prefix = _prefix + prefix }, 0L);
        try
        {
            do
            {
                var page =
                    await CallAsync("list versions", 0, (client, limit) => client.ListVersionsAsync(request, limit.Token), cancellation);
                bytes += page.Versions?.Where(v => v.IsLatest == false).Sum(v => v.Size) ?? 0;
                (request.KeyMarker, request.VersionIdMarker) =
                    (page.IsTruncated == true ? page.NextKeyMarker : null, page.NextVersionIdMarker);
            }
            while (request.KeyMarker is not null);
            return bytes;
        }
        catch (BackupStorageException)
        {
            return null; // the right is optional, and not every service has versions
        }
    }

    private static DateTimeOffset TimeOf(DateTime? written) => written?.ToUniversalTime() ?? DateTimeOffset.UnixEpoch;

    private IEnumerable<StoredObject> ObjectsOf(ListObjectsV2Response page) =>
        page.S3Objects?.Select(o => new StoredObject(o.Key[_prefix.Length..], o.Size ?? 0, TimeOf(o.LastModified))) ?? [];

    private Task<StoredObject?> FindAsync(string name, CancellationToken cancellation) =>
        CallAsync($"read '{name}'", 0, async (client, limit) =>
    {
        try
        {
            var found = await client.GetObjectMetadataAsync(bucket, _prefix + name, limit.Token);
            return new StoredObject(name, found.ContentLength, TimeOf(found.LastModified));
        }
        catch (AmazonS3Exception e) when (e.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
    }, cancellation);

    private async IAsyncEnumerable<ListObjectsV2Response> PagesAsync(
        string prefix, string after, int? firstPage, string? delimiter, [EnumeratorCancellation] CancellationToken cancellation)
    {
        string? next = null;
        do
        {
            var request = new ListObjectsV2Request
            {
                BucketName = bucket,
                Prefix = _prefix + prefix,
                ContinuationToken = next,
                Delimiter = delimiter,
                StartAfter = after.Length > 0 ? _prefix + after : null,
                MaxKeys = next is null ? firstPage : null,
            };
            var page = await CallAsync(
                "list its objects", 0, (client, limit) => client.ListObjectsV2Async(request, limit.Token), cancellation);
            yield return page;
            next = page.IsTruncated == true ? page.NextContinuationToken : null;
        }
        while (next is not null);
    }
}
