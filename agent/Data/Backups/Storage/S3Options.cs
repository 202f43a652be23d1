namespace MySqlHa.Backups;

/// <summary>How a bucket is reached.</summary>
/// <param name="Endpoint">
/// The http or https URL of another service than AWS, or of a private endpoint of AWS; null: the public endpoint of the AWS region.
/// </param>
/// <param name="Region">Null: <c>us-east-1</c> if there is an endpoint, otherwise the region that AWS' own tools find.</param>
/// <param name="Credentials">
/// A credentials file in the format of AWS' tools, with a profile 'default'; null: the credentials that these tools find.
/// </param>
public sealed record S3Options(
    Uri? Endpoint = null, string? Region = null, string? Credentials = null)
{
    /// <summary>How long a call may wait for a response, including all its attempts. Large objects get more time.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The bucket is only read, as it was at this time; null: as it is.</summary>
    public DateTimeOffset? AsStoredAt { get; init; }
}
