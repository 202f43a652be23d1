using System.Net;
using System.Runtime.CompilerServices;
using Amazon.S3;
using Amazon.S3.Model;

namespace MySqlHa.Backups;

internal sealed partial class S3Storage
{
    /// <summary>Searches need only the first name after another one, so their first page has no more.</summary>
    public IAsyncEnumerable<StoredObject> ListAsync(
        string prefix, string after, CancellationToken cancellation)
    {
        int? firstPage = after.Length > 0 ? 1 : null;
        var listed = PagesAsync(prefix, after, firstPage, null, cancellation).SelectMany(ObjectsOf);

        // Not every service supports StartAfter.
        return listed.Where(found => string.CompareOrdinal(found.Name, after) > 0);
    }

    public async Task<IReadOnlyList<string>> FoldersAsync(
        string prefix, CancellationToken cancellation) =>
        await PagesAsync(prefix, "", null, "/", cancellation)
            .SelectMany(KeysOf)
            .Select(key => key[(_prefix.Length + prefix.Length)..].Split('/'))
            .Where(parts => parts is [{ Length: > 0 }, _, ..])
            .Select(parts => parts[0])
            .Distinct()
            .ToListAsync(cancellation);

    public async Task<IReadOnlyList<StoredObject>> FindAsync(
        IReadOnlyList<string> names, CancellationToken cancellation)
    {
        if (names is [var only])
        {
            return await FindAsync(only, cancellation) is { } one ? [one] : [];
        }

        var first = names[0];
        var found = new List<StoredObject>();
        var before = first[^1] == '0' ? first[..^1] : first[..^1] + (char)(first[^1] - 1);
        var folder = first[..(first.LastIndexOf('/') + 1)];
        await foreach (var page in PagesAsync(folder, before, names.Count, null, cancellation))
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
        var request = new ListVersionsRequest { BucketName = bucket, Prefix = _prefix + prefix };
        var bytes = 0L;
        try
        {
            do
            {
                var page = await CallAsync(
                    "list versions",
                    0,
                    (client, limit) => client.ListVersionsAsync(request, limit.Token),
                    cancellation);
                bytes += page.Versions?.Where(v => v.IsLatest == false).Sum(v => v.Size) ?? 0;
                request.KeyMarker = page.IsTruncated == true ? page.NextKeyMarker : null;
                request.VersionIdMarker = page.NextVersionIdMarker;
            }
            while (request.KeyMarker is not null);
            return bytes;
        }
        catch (BackupStorageException)
        {
            return null; // the right is optional, and not every service has versions
        }
    }

    private static DateTimeOffset TimeOf(DateTime? written) =>
        written?.ToUniversalTime() ?? DateTimeOffset.UnixEpoch;

    private static IEnumerable<string> KeysOf(ListObjectsV2Response page) =>
        (page.CommonPrefixes ?? []).Concat(page.S3Objects?.Select(one => one.Key) ?? []);

    private IEnumerable<StoredObject> ObjectsOf(ListObjectsV2Response page) =>
        from one in page.S3Objects ?? []
        select new StoredObject(one.Key[_prefix.Length..], one.Size ?? 0, TimeOf(one.LastModified));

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
        string prefix,
        string after,
        int? firstPage,
        string? delimiter,
        [EnumeratorCancellation] CancellationToken cancellation)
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
                "list its objects",
                0,
                (client, limit) => client.ListObjectsV2Async(request, limit.Token),
                cancellation);
            yield return page;
            next = page.IsTruncated == true ? page.NextContinuationToken : null;
        }
        while (next is not null);
    }
}
