using System.Diagnostics;
using System.Text;
using MySqlHa.Backups;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Backups;

/// <summary>Tests backups in a real object store through a fault-injecting proxy. Both run on 127.0.0.1.</summary>
public sealed class S3StorageTests(S3Server server) : IClassFixture<S3Server>, IAsyncLifetime, IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly string _prefix = $"t{Guid.NewGuid():N}";
    private S3Proxy? _proxy;

    private S3Proxy Proxy => _proxy!;

    private string CredentialsFile => _directory.File("credentials");

    public async ValueTask InitializeAsync()
    {
        WriteCredentials("AKIDEXAMPLE");
        _proxy = await S3Proxy.StartAsync(server.Address);
    }

    public async ValueTask DisposeAsync() => await Proxy.DisposeAsync();

    public void Dispose() => _directory.Dispose();

    [Fact(Skip = "needs tools/fetch-object-store", SkipUnless = nameof(Has.Moto), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task An_object_is_written_once_read_listed_and_deleted()
    {
        await using var storage = Open();
        Assert.Empty(await ListAsync(storage));
        Assert.Null(await storage.GetAsync("c/1", default));
        Assert.True(await PutAsync(storage, "c/1", "one"));
        Assert.False(await PutAsync(storage, "c/1", "two"));
        Assert.Equal("one", await ReadAsync(storage, "c/1"));
        var found = Assert.Single(await ListAsync(storage));
        Assert.Equal(("c/1", 3L), (found.Name, found.Length));
        Assert.InRange(found.Written, DateTimeOffset.UtcNow.AddMinutes(-10), DateTimeOffset.UtcNow.AddMinutes(10));
        await storage.DeleteAsync("c/1", default);
        await storage.DeleteAsync("c/1", default);
        Assert.Null(await storage.GetAsync("c/1", default));
        Assert.Empty(Proxy.BodyErrors);
    }

    [Fact(Skip = "needs tools/fetch-object-store", SkipUnless = nameof(Has.Moto), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Large_and_empty_objects_are_sent_as_one_signed_body()
    {
        await using var storage = Open();
        var large = new byte[17 << 20];
        new Random(1).NextBytes(large);
        Assert.True(await storage.PutAsync("c/large", large.AsMemory(5), default));
        Assert.True(await storage.PutAsync("c/empty", ReadOnlyMemory<byte>.Empty, default));
        var read = await storage.GetAsync("c/large", default);
        Assert.True(large.AsSpan(5).SequenceEqual(read));
        Assert.Empty((await storage.GetAsync("c/empty", default))!);
        Assert.Empty(Proxy.BodyErrors);
    }

    [Fact(Skip = "needs tools/fetch-object-store", SkipUnless = nameof(Has.Moto), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Paginated_listings_are_in_byte_order()
    {
        string[] names = ["a-b", "a.b", "a/b", "a/c", "a0", "b/0000000002", "b/0000000010", "b/0000000011", "c"];
        await using var storage = Open();
        foreach (var name in names.Reverse())
        {
            Assert.True(await PutAsync(storage, name, name));
        }

        Proxy.Page = 2;
        Assert.Equal(names, (await ListAsync(storage)).Select(o => o.Name));
        Assert.Equal(["b/0000000010", "b/0000000011"], (await ListAsync(storage, "b/", "b/0000000002")).Select(o => o.Name));
        Assert.Equal(["a/c", "a0", "b/0000000002"], (await ListAsync(storage, "", "a/b")).Take(3).Select(o => o.Name));
        Assert.Empty(await ListAsync(storage, "a/", "a/c"));
    }

    [Fact(Skip = "needs tools/fetch-object-store", SkipUnless = nameof(Has.Moto), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_write_whose_response_was_lost_is_recognised_on_retry()
    {
        await using var storage = Open();
        var vault = new BackupVault(storage, new BackupKeys([BackupKey.Make()]), "c");
        await vault.WriteAsync("first", new byte[1], default);
        Proxy.Inject((method, before) => method == "PUT" && before == 0 ? new Fault(FaultKind.AnswerLost) : Fault.None);
        await vault.WriteAsync("second", new byte[] { 1, 2 }, default);
        Assert.Equal(2, Proxy.Seen.Count(m => m == "PUT"));
        Assert.Equal([1, 2], await vault.ReadAsync("second", default));
        await Assert.ThrowsAsync<BackupConflictException>(() => vault.WriteAsync("second", new byte[] { 3 }, default));
        Assert.Equal([1, 2], await vault.ReadAsync("second", default));
    }

    [Theory(Skip = "needs tools/fetch-object-store", SkipUnless = nameof(Has.Moto), SkipType = typeof(Has))]
    [InlineData(503, "SlowDown")]
    [InlineData(500, "InternalError")]
    [InlineData(409, "ConditionalRequestConflict")]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Transient_errors_are_retried(int status, string code)
    {
        await using var storage = Open();
        Assert.True(await PutAsync(storage, "c/0", "zero"));
        Proxy.Inject((_, before) => before == 0 ? Fault.Answer(status, code) : Fault.None);
        Assert.True(await PutAsync(storage, "c/1", "one"));
        Assert.Equal("one", await ReadAsync(storage, "c/1"));
    }

    [Theory(Skip = "needs tools/fetch-object-store", SkipUnless = nameof(Has.Moto), SkipType = typeof(Has))]
    [InlineData(503, "SlowDown", StorageProblem.Unavailable, "answered SlowDown")]
    [InlineData(403, "AccessDenied", StorageProblem.Denied, "credentials do not allow it (AccessDenied)")]
    [InlineData(403, "InvalidAccessKeyId", StorageProblem.Denied, "credentials do not allow it")]
    [InlineData(400, "ExpiredToken", StorageProblem.Denied, "credentials do not allow it (ExpiredToken)")]
    [InlineData(507, "XMinioStorageFull", StorageProblem.Full, "no space is left")]
    [InlineData(403, "QuotaExceeded", StorageProblem.Full, "no space is left")]
    [InlineData(404, "NoSuchBucket", StorageProblem.Missing, "there is no bucket 'shop-backups'")]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Persistent_errors_are_reported_with_a_clear_message(int status, string code, StorageProblem problem, string sentence)
    {
        await using var storage = Open();
        Assert.True(await PutAsync(storage, "c/0", "zero"));
        Func<Task>[] calls =
        [
            () => PutAsync(storage, "c/1", "one"), () => storage.GetAsync("c/0", default), () => ListAsync(storage),
            () => storage.DeleteAsync("c/0", default),
        ];
        foreach (var call in calls)
        {
            Proxy.Inject((_, _) => Fault.Answer(status, code));
            var error = await Assert.ThrowsAsync<BackupStorageException>(call);
            Assert.Equal(problem, error.Problem);
            Assert.StartsWith($"s3://shop-backups/{_prefix}: cannot ", error.Message, StringComparison.Ordinal);
            Assert.Contains(sentence, error.Message, StringComparison.Ordinal);
            Assert.DoesNotContain("secret", error.ToString(), StringComparison.OrdinalIgnoreCase);
            Assert.InRange(Proxy.Seen.Count, 1, problem == StorageProblem.Denied ? 2 : 5);
        }
    }

    [Fact(Skip = "needs tools/fetch-object-store", SkipUnless = nameof(Has.Moto), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Credentials_that_were_refused_are_read_again()
    {
        await using var storage = Open();
        Proxy.Inject((_, _) => Fault.Answer(403, "InvalidAccessKeyId"));
        _ = await Assert.ThrowsAsync<BackupStorageException>(() => ListAsync(storage));
        Proxy.Inject((_, _) => Fault.None);
        File.WriteAllText(CredentialsFile, "hidden words");
        var error = await Assert.ThrowsAsync<BackupStorageException>(() => ListAsync(storage));
        Assert.Equal(StorageProblem.Denied, error.Problem);
        Assert.Contains(CredentialsFile, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", error.ToString(), StringComparison.Ordinal);
        Assert.Empty(Proxy.Seen);
        WriteCredentials("AKIDOTHER");
        Assert.Empty(await ListAsync(storage));
        Assert.Contains("AKIDOTHER", Proxy.LastAuthorization, StringComparison.Ordinal);
    }

    [Fact(Skip = "needs tools/fetch-object-store", SkipUnless = nameof(Has.Moto), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Expired_credentials_are_reloaded_without_an_error()
    {
        await using var storage = Open();
        Assert.True(await PutAsync(storage, "c/1", "one"));
        WriteCredentials("AKIDNEXT");
        Proxy.Inject((_, _) =>
            Proxy.LastAuthorization.Contains("AKIDNEXT", StringComparison.Ordinal) ? Fault.None : Fault.Answer(400, "ExpiredToken"));
        Assert.True(await PutAsync(storage, "c/2", "two"));
        Assert.Equal("two", await ReadAsync(storage, "c/2"));
    }

    [Fact(Skip = "needs tools/fetch-object-store", SkipUnless = nameof(Has.Moto), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_truncated_body_is_read_again_and_never_returned()
    {
        await using var storage = Open();
        Assert.True(await PutAsync(storage, "c/1", "0123456789"));
        Proxy.Inject((_, before) => before == 0 ? new Fault(FaultKind.BodyCut) : Fault.None);
        Assert.Equal("0123456789", await ReadAsync(storage, "c/1"));
        Proxy.Inject((_, _) => new Fault(FaultKind.BodyCut));
        var error = await Assert.ThrowsAsync<BackupStorageException>(() => storage.GetAsync("c/1", default));
        Assert.Equal(StorageProblem.Unavailable, error.Problem);
    }

    [Fact(Skip = "needs tools/fetch-object-store", SkipUnless = nameof(Has.Moto), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Calls_to_an_unresponsive_service_time_out()
    {
        await using (var first = Open())
        {
            // Uses the default timeout, because the first call is slow on a busy machine.
            Assert.True(await PutAsync(first, "c/0", "zero"));
        }

        await using var storage = Open(TimeSpan.FromSeconds(3));
        Proxy.Inject((_, _) => new Fault(FaultKind.Silence));
        Func<Task>[] calls = [() => PutAsync(storage, "c/1", "one"), () => storage.GetAsync("c/0", default), () => ListAsync(storage)];
        foreach (var call in calls)
        {
            var since = Stopwatch.StartNew();
            var error = await Assert.ThrowsAsync<BackupStorageException>(call);
            Assert.Equal(StorageProblem.Unavailable, error.Problem);
            Assert.Contains("did not answer within 3 s", error.Message, StringComparison.Ordinal);
            // Three seconds, plus a margin for a busy machine.
            Assert.InRange(since.Elapsed, TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(20));
        }

        // A connection that hangs does not spoil the next one.
        Proxy.Inject((_, before) => before == 0 ? new Fault(FaultKind.Silence) : Fault.None);
        Assert.True(await PutAsync(storage, "c/1", "one"));
    }

    [Fact(Skip = "needs tools/fetch-object-store", SkipUnless = nameof(Has.Moto), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_pending_call_can_be_cancelled()
    {
        await using var storage = Open();
        using var enough = new CancellationTokenSource();
        Proxy.Inject((_, _) => new Fault(FaultKind.Silence));
        var call = storage.GetAsync("c/0", enough.Token);
        Assert.True(SpinWait.SpinUntil(() => !Proxy.Seen.IsEmpty, TimeSpan.FromSeconds(30)));
        await enough.CancelAsync();
        _ = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
    }

    [Theory(Skip = "needs tools/fetch-object-store", SkipUnless = nameof(Has.Moto), SkipType = typeof(Has))]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Nothing_is_overwritten_if_the_service_lacks_conditional_writes(bool refuses)
    {
        await using var storage = Open();
        var conditional = 0;
        Proxy.Inject((method, _) => method != "PUT" || !Proxy.IsConditional ? Fault.None
            : ++conditional > 0 && refuses ? Fault.Answer(501, "NotImplemented") : new Fault(FaultKind.ConditionIgnored));
        Assert.True(await PutAsync(storage, "c/1", "one"));
        Assert.False(await PutAsync(storage, "c/1", "two"));
        Assert.True(await PutAsync(storage, "c/2", "two"));
        Assert.Equal(("one", "two"), (await ReadAsync(storage, "c/1"), await ReadAsync(storage, "c/2")));
        Assert.Equal(refuses ? 1 : 2, conditional);
    }

    [Fact(Skip = "needs tools/fetch-object-store", SkipUnless = nameof(Has.Moto), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_refused_connection_is_reported_at_once()
    {
        var address = Proxy.Address;
        await Proxy.DisposeAsync();
        await using var storage = new S3Storage(S3Server.Bucket, _prefix, new S3Options(address, null, CredentialsFile));
        var error = await Assert.ThrowsAsync<BackupStorageException>(() => storage.GetAsync("c/0", default));
        Assert.Equal(StorageProblem.Unavailable, error.Problem);
        Assert.Contains("cannot be reached (ConnectionRefused)", error.Message, StringComparison.Ordinal);
    }

    private static Task<bool> PutAsync(S3Storage storage, string name, string text) =>
        storage.PutAsync(name, Encoding.UTF8.GetBytes(text), default);

    private static async Task<string> ReadAsync(S3Storage storage, string name) =>
        Encoding.UTF8.GetString((await storage.GetAsync(name, default))!);

    private static async Task<List<StoredObject>> ListAsync(S3Storage storage, string prefix = "", string after = "")
    {
        var found = new List<StoredObject>();
        await foreach (var one in storage.ListAsync(prefix, after, default))
        {
            found.Add(one);
        }

        return found;
    }

    private S3Storage Open(TimeSpan? timeout = null)
    {
        var options = new S3Options(Proxy.Address, null, CredentialsFile);
        return new S3Storage(S3Server.Bucket, _prefix, options with { Timeout = timeout ?? options.Timeout });
    }

    private void WriteCredentials(string id) =>
        File.WriteAllText(CredentialsFile, $"[default]\naws_access_key_id = {id}\naws_secret_access_key = verysecret\n");
}
