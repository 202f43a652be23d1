using System.Text;
using MySqlHa.Backups;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Backups;

public sealed class StorageFolderTests : IDisposable
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly TemporaryDirectory _directory = new();
    private readonly FolderStorage _storage;

    public StorageFolderTests() => _storage = new FolderStorage(_directory.Path + "/");

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task An_object_is_written_once_read_listed_and_deleted()
    {
        Assert.Null(await _storage.GetAsync("c/log/1", default));
        Assert.True(await PutAsync("c/log/1", "one"));
        Assert.False(await PutAsync("c/log/1", "two"));
        Assert.Equal("one", Encoding.UTF8.GetString((await _storage.GetAsync("c/log/1", default))!));
        var found = Assert.Single(await ListAsync("", ""));
        Assert.Equal(("c/log/1", 3L), (found.Name, found.Length));
        Assert.InRange(found.Written, DateTimeOffset.UtcNow.AddMinutes(-5), DateTimeOffset.UtcNow.AddMinutes(5));
        Assert.Equal(Private, File.GetUnixFileMode(_directory.File("c/log/1")));

        await _storage.DeleteAsync("c/log/1", default);
        await _storage.DeleteAsync("c/log/1", default);
        await _storage.DeleteAsync("none/at/all", default);
        Assert.Null(await _storage.GetAsync("c/log/1", default));
        Assert.False(Directory.Exists(_directory.File("c")));
        Assert.True(Directory.Exists(_directory.Path));
        Assert.True(await PutAsync("c/log/1", "three"));
    }

    [Fact]
    public async Task Names_are_listed_in_the_order_of_their_bytes()
    {
        string[] names =
        [
            "a-b", "a.b", "a/b", "a/b.c/d", "a/b/c", "a/b0", "a0", "a_", "aa/1", "B",
            "b/0000000002/1", "b/0000000010/1", "b/0000000010/2", "c",
        ];
        foreach (var name in names.Except(["a/b", "b/x"]).Reverse())
        {
            Assert.True(await PutAsync(name, name));
        }

        var sorted = names.Except(["a/b"]).Order(StringComparer.Ordinal).ToList();
        Assert.Equal(sorted, (await ListAsync("", "")).Select(o => o.Name));
        foreach (var prefix in new[] { "", "a", "a/", "a/b", "a/b/", "b/00000000", "b/0000000010/", "x", "x/y" })
        {
            foreach (var after in sorted.Prepend("").Append("a/").Append("b/0000000002").Append("b/0000000010/").Append("z"))
            {
                var expected = sorted.Where(n => n.StartsWith(prefix, StringComparison.Ordinal) && string.CompareOrdinal(n, after) > 0);
                Assert.Equal(expected, (await ListAsync(prefix, after)).Select(o => o.Name));
            }
        }
    }

    [Fact]
    public async Task Leftovers_of_a_killed_write_are_not_listed_and_are_cleaned_up_later()
    {
        Assert.True(await PutAsync("c/1", "one"));
        var (old, fresh) = (_directory.File($"{FolderStorage.Unfinished}/old"), _directory.File($"{FolderStorage.Unfinished}/fresh"));
        File.WriteAllText(old, "half");
        File.WriteAllText(fresh, "half");
        File.WriteAllText(_directory.File("c/.nfs0001"), "deleted by another machine");
        File.SetLastWriteTimeUtc(old, DateTime.UtcNow.AddDays(-2));
        Assert.Equal("c/1", Assert.Single(await ListAsync("", "")).Name);

        Assert.True(await new FolderStorage(_directory.Path).PutAsync("c/2", new byte[1], default));
        Assert.False(File.Exists(old));
        Assert.True(File.Exists(fresh));
    }

    [Fact]
    public async Task Exactly_one_concurrent_writer_of_a_name_succeeds()
    {
        for (var round = 0; round < 20; round++)
        {
            var name = $"c/{round}/x";
            var wrote = await Task.WhenAll(Enumerable.Range(0, 8).Select(i =>
                new FolderStorage(_directory.Path).PutAsync(name, Encoding.UTF8.GetBytes($"{i}"), default)));
            var content = Encoding.UTF8.GetString((await _storage.GetAsync(name, default))!);
            Assert.Equal(content, $"{Array.IndexOf(wrote, true)}");
            Assert.Single(wrote, w => w);
        }
    }

    [Fact]
    public async Task Concurrent_writes_and_deletes_never_fail()
    {
        await Task.WhenAll(Enumerable.Range(0, 4).Select(i => Task.Run(async () =>
        {
            for (var round = 0; round < 50; round++)
            {
                Assert.True(await PutAsync($"c/d/{i}", "x"));
                await _storage.DeleteAsync($"c/d/{i}", default);
                _ = await ListAsync("", "");
            }
        })));
        Assert.Empty(await ListAsync("", ""));
    }

    [Fact]
    public async Task A_missing_folder_is_reported_and_not_created()
    {
        var path = _directory.File("not-mounted");
        var storage = new FolderStorage(path);
        Func<Task>[] calls =
        [
            () => storage.PutAsync("c/1", new byte[1], default), () => storage.GetAsync("c/1", default), () => ListAsync("", "", storage),
        ];
        foreach (var call in calls)
        {
            var error = await Assert.ThrowsAsync<BackupStorageException>(call);
            Assert.Equal(StorageProblem.Missing, error.Problem);
            Assert.Contains(path, error.Message, StringComparison.Ordinal);
        }

        Assert.False(Directory.Exists(path));
    }

    [Fact(Skip = "needs root", SkipUnless = nameof(Has.Root), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_full_disk_is_reported_and_no_partial_file_remains()
    {
        using var disk = new SmallDisk(_directory.File("disk"), 1);
        var storage = new FolderStorage(disk.Directory);
        Assert.True(await storage.PutAsync("c/small", new byte[1], default));
        var error = await Assert.ThrowsAsync<BackupStorageException>(() => storage.PutAsync("c/big", new byte[2 << 20], default));
        Assert.Equal(StorageProblem.Full, error.Problem);
        Assert.Contains("no space is left", error.Message, StringComparison.Ordinal);
        Assert.Null(await storage.GetAsync("c/big", default));
        Assert.Empty(Directory.GetFiles(Path.Combine(disk.Directory, FolderStorage.Unfinished)));
        Assert.True(await storage.PutAsync("c/fits", new byte[500_000], default));
    }

    [Fact(Skip = "needs root", SkipUnless = nameof(Has.Root), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_read_only_disk_is_reported()
    {
        using var disk = new SmallDisk(_directory.File("disk"), 1);
        var storage = new FolderStorage(disk.Directory);
        Assert.True(await storage.PutAsync("c/1", new byte[1], default));

        // A program that another test starts holds this process's open files until its exec, which keeps the disk busy.
        var remount = new ProgramCall("mount", "-o", "remount,ro", disk.Directory);
        await Eventually.HoldsAsync("the disk is remounted read-only", async () => (await remount.TryAsync()).Exit == 0, seconds: 10);
        var error = await Assert.ThrowsAsync<BackupStorageException>(() => storage.PutAsync("c/2", new byte[1], default));
        Assert.Equal(StorageProblem.Denied, error.Problem);
        Assert.Contains("is read-only", error.Message, StringComparison.Ordinal);
        Assert.Single((await storage.GetAsync("c/1", default))!);
    }

    [Theory]
    [InlineData("../x")]
    [InlineData("/etc/x")]
    [InlineData("c/../../x")]
    [InlineData("c//x")]
    [InlineData("c/.x")]
    [InlineData("c/x\n")]
    [InlineData("")]
    public async Task Unsafe_names_are_refused(string name)
    {
        await Assert.ThrowsAsync<ArgumentException>(() => PutAsync(name, "x"));
        await Assert.ThrowsAsync<ArgumentException>(() => _storage.GetAsync(name, default));
        await Assert.ThrowsAsync<ArgumentException>(() => _storage.DeleteAsync(name, default));
    }

    [Fact]
    public async Task Calls_to_a_hung_file_system_time_out_and_block_few_threads()
    {
        using var hung = new ManualResetEventSlim();
        var calls = new FolderCalls("/mnt/gone") { Timeout = TimeSpan.FromMilliseconds(50) };
        for (var i = 0; i < 4; i++)
        {
            var error = await Assert.ThrowsAsync<BackupStorageException>(() => calls.RunAsync("read 'x'", 0, Wait, default));
            Assert.Equal("/mnt/gone: cannot read 'x': the file system did not answer within 0.1 s", error.Message);
        }

        var refused = await Assert.ThrowsAsync<BackupStorageException>(() => calls.RunAsync("read 'x'", 0, () => true, default));
        Assert.Contains("still hang", refused.Message, StringComparison.Ordinal);
        hung.Set();
        Assert.True(SpinWait.SpinUntil(() => Works(calls), TimeSpan.FromSeconds(30)));

        bool Wait()
        {
            hung.Wait();
            return true;
        }
    }

    private static bool Works(FolderCalls calls)
    {
        try
        {
            return calls.RunAsync("read 'x'", 1 << 20, () => true, default).GetAwaiter().GetResult();
        }
        catch (BackupStorageException)
        {
            return false;
        }
    }

    private Task<bool> PutAsync(string name, string text) => _storage.PutAsync(name, Encoding.UTF8.GetBytes(text), default);

    private async Task<List<StoredObject>> ListAsync(string prefix, string after, FolderStorage? storage = null)
    {
        var found = new List<StoredObject>();
        await foreach (var one in (storage ?? _storage).ListAsync(prefix, after, default))
        {
            found.Add(one);
        }

        return found;
    }
}
