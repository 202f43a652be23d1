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

    public Task<IReadOnlyList<string>> FoldersAsync(string prefix, CancellationToken cancellation) =>
        FoldersOfAsync(PagesAsync(prefix, "", null, "/", cancellation).SelectMany(KeysOf), prefix, cancellation);

    /// <summary>Also the folders that have only old versions.</summary>
    public Task<IReadOnlyList<string>> FoldersOfVersionsAsync(string prefix, CancellationToken cancellation)
    {
        var keys = VersionPagesAsync(prefix, "", "/", cancellation).SelectMany(page => page.CommonPrefixes ?? []);
        return FoldersOfAsync(keys.Select(Decoded), prefix, cancellation);
    }

    /// <summary>Lists all versions and delete markers in the order of their names, and for each name the newest first.</summary>
    public IAsyncEnumerable<ObjectVersion> VersionsAsync(string prefix, string after, CancellationToken cancellation) =>
        VersionPagesAsync(prefix, after, null, cancellation)
            .SelectMany(page => page.Versions ?? [])
            .Select(one => new ObjectVersion(
                new StoredObject(Decoded(one.Key)[_prefix.Length..], one.Size ?? 0, TimeOf(one.LastModified)),
                one.VersionId,
                IsCurrent: one.IsLatest != false,
                IsDeletion: one.IsDeleteMarker == true))
            .Where(one => string.CompareOrdinal(one.Stored.Name, after) > 0);

    public async Task<IReadOnlyList<StoredObject>> FindAsync(
        IReadOnlyList<string> names, CancellationToken cancellation)
    {
        if (names is [var only])
        {
            return await FindAsync(only, cancellation) is { } one ? [one] : [];
        }

        var first = names[0];
        var found = new List<StoredObject>();
        await foreach (var page in PagesAsync(ObjectPath.FolderOf(first), ObjectPath.Before(first), names.Count, null, cancellation))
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
        try
        {
            var old = VersionsAsync(prefix, "", cancellation).Where(one => !one.IsCurrent);
            return await old.Select(one => one.Stored.Length).SumAsync(cancellation);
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

    private static string Decoded(string key) => WebUtility.UrlDecode(key);

    private async Task<IReadOnlyList<string>> FoldersOfAsync(
        IAsyncEnumerable<string> keys, string prefix, CancellationToken cancellation) =>
        await keys.Select(key => key[(_prefix.Length + prefix.Length)..].Split('/'))
            .Where(parts => parts is [{ Length: > 0 }, _, ..])
            .Select(parts => parts[0])
            .Distinct()
            .ToListAsync(cancellation);

    private async IAsyncEnumerable<ListVersionsResponse> VersionPagesAsync(
        string prefix, string after, string? delimiter, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var request = new ListVersionsRequest
        {
            BucketName = bucket,
            Prefix = _prefix + prefix,
            Delimiter = delimiter,
            KeyMarker = after.Length > 0 ? _prefix + after : null,

            // Otherwise one name with a control character, which nobody may be able to delete, would make the answer invalid XML.
            Encoding = EncodingType.Url,
        };
        do
        {
            var page = await CallAsync(
                "list its old versions", 0, (client, limit) => client.ListVersionsAsync(request, limit.Token), cancellation);
            yield return page;
            request.KeyMarker = page.IsTruncated == true ? Decoded(page.NextKeyMarker) : null;
            request.VersionIdMarker = page.NextVersionIdMarker is { Length: > 0 } version ? version : null;
        }
        while (request.KeyMarker is not null);
    }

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
