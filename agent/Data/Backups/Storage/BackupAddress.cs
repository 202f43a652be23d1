using System.Diagnostics.CodeAnalysis;
using System.Text.RegularExpressions;

namespace MySqlHa.Backups;

/// <summary>Where backups are kept: <c>s3://BUCKET/PREFIX</c>, or the absolute path of a folder.</summary>
public sealed partial record BackupAddress
{
    public const string Allowed = "s3://BUCKET/PREFIX, or the path of a folder";

    private const string S3 = "s3://";
    private const int LongestPrefix = 500;

    private BackupAddress(string? bucket, string path)
    {
        Bucket = bucket;
        Path = path;
    }

    /// <summary>The bucket's name; null: this is the address of a folder.</summary>
    public string? Bucket { get; }

    /// <summary>
    /// The path of the folder, or the prefix of all object names in the bucket. The prefix has no slash at its end, and may be empty.
    /// </summary>
    public string Path { get; }

    [MemberNotNullWhen(true, nameof(Bucket))]
    public bool IsBucket => Bucket is not null;

    /// <summary>Whether the text is the address of a bucket, valid or not. Otherwise it is a path.</summary>
    public static bool MeansBucket(string text) =>
        text.StartsWith(S3, StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Throws <see cref="FormatException"/> with a message that continues a sentence after the text: "is a relative path".
    /// </summary>
    public static BackupAddress Parse(string text)
    {
        if (MeansBucket(text))
        {
            return ParseBucket(text[S3.Length..]);
        }

        if (text.Length == 0)
        {
            throw new FormatException("is empty");
        }

        if (text.Contains("://", StringComparison.Ordinal))
        {
            throw new FormatException("has an unsupported scheme");
        }

        if (text.Any(char.IsControl))
        {
            throw new FormatException("contains control characters");
        }

        if (!System.IO.Path.IsPathFullyQualified(text))
        {
            throw new FormatException("is a relative path");
        }

        var path = System.IO.Path.TrimEndingDirectorySeparator(System.IO.Path.GetFullPath(text));
        if (path == System.IO.Path.GetPathRoot(path))
        {
            throw new FormatException("is the root directory");
        }

        return new BackupAddress(null, path);
    }

    /// <summary>Returns the storage without connecting to it. If there is a problem, the first call reports it.</summary>
    public IBackupStorage Open(S3Options? s3 = null) => (Bucket, s3?.AsStoredAt) switch
    {
        (null, null) => new FolderStorage(Path),
        (null, _) => throw new BackupStorageException(
            StorageProblem.Missing, $"{Path} is a folder, which keeps no old versions: leave out --as-stored-at"),
        ({ } bucket, null) => new S3Storage(bucket, Path, s3 ?? new S3Options()),
        ({ } bucket, { } time) => new PastBucket(new S3Storage(bucket, Path, s3!), time),
    };

    public override string ToString() =>
        !IsBucket ? Path : Path.Length == 0 ? S3 + Bucket : $"{S3}{Bucket}/{Path}";

    private static BackupAddress ParseBucket(string text)
    {
        var parts = text.Split('/', 2);
        var bucket = parts[0];
        var prefix = parts.Length == 2 ? parts[1].TrimEnd('/') : "";
        if (!BucketName().IsMatch(bucket) || bucket.Contains("..", StringComparison.Ordinal))
        {
            throw new FormatException(
                "has an invalid bucket name: use 3 to 63 lower-case letters, digits, '-' and '.',"
                + " a letter or digit first and last");
        }

        if (prefix.Length > LongestPrefix)
        {
            throw new FormatException($"has a prefix of {prefix.Length} characters; at most {LongestPrefix} are possible");
        }

        var hasOddPart = prefix.Split('/').Any(part => part is "" or "." or "..");
        if (prefix.Length > 0 && (!PrefixText().IsMatch(prefix) || hasOddPart))
        {
            throw new FormatException(
                "has a prefix with characters other than letters, digits, '-', '.', '_'"
                + " and single slashes");
        }

        return new BackupAddress(bucket, prefix);
    }

    [GeneratedRegex(@"\A[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]\z")]
    private static partial Regex BucketName();

    [GeneratedRegex(@"\A[A-Za-z0-9._/-]+\z")]
    private static partial Regex PrefixText();
}
