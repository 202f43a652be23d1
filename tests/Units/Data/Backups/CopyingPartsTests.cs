using System.Collections.Immutable;
using System.IO.Compression;
using System.Text.Json;
using Microsoft.Extensions.Time.Testing;
using MySqlHa.Backups;
using MySqlHa.Model;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Backups;

/// <summary>Uploading the files of a folder as backup parts, and restoring them.</summary>
[Collection(MeasuredAlone.Name)]
public sealed class CopyingPartsTests : IDisposable
{
    private const string Id = "20260301T000000Z-c0ffee";
    private readonly string _root = Directory.CreateTempSubdirectory("ha-parts").FullName;
    private readonly BackupKeys _keys = new([BackupKey.Make()]);

    private string Store => Directory.CreateDirectory(Path.Combine(_root, "store")).FullName;

    private string Target => Path.Combine(_root, "back");

    private BackupVault Vault => new(new FolderStorage(Store), _keys, "c1");

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(100)]
    [InlineData(1 << 20)]
    public async Task Files_are_restored_byte_for_byte_with_any_part_length(int partLength)
    {
        var before = Files(
            ("ibdata1", 100), ("empty", 0), ("shop/orders.ibd", 250), ("shop/t#p#p0.ibd", 1), ("@0024x/last", 0), ("undo_001", 33));
        var copy = await SendAsync(before, partLength);
        Assert.Equal((384 + partLength - 1) / partLength, copy.Parts.Length);
        var reports = new Reports();
        await CopyWriter.RestoreAsync(Vault, Id, copy, Target, Pace.Of(0), reports, CancellationToken.None);
        Assert.Equal(before, Read(Target));
        Assert.Equal(new CopyProgress(CopyStep.Fetch, 384, 384), reports.All[^1]);
        Assert.Equal(reports.All.OrderBy(r => r.Done), reports.All);
    }

    [Fact]
    public async Task A_second_attempt_fetches_only_the_parts_that_are_missing_or_changed()
    {
        var before = Files(("a", 200), ("b", 100), ("empty", 0), ("shop/c", 200), ("shop/d", 100), ("shop/e", 100));
        var copy = await SendAsync(before, 100);
        await CopyWriter.RestoreAsync(Vault, Id, copy, Target, Pace.Of(0), new Reports(), CancellationToken.None);
        var outside = Path.Combine(_root, "outside");
        await File.WriteAllTextAsync(outside, "mine");
        await File.AppendAllTextAsync(Path.Combine(Target, "a"), "grown");
        await File.WriteAllBytesAsync(Path.Combine(Target, "b"), new byte[100]);
        await File.WriteAllBytesAsync(Path.Combine(Target, "shop/c"), Convert.FromHexString(before["shop/c"])[..150]);
        File.Delete(Path.Combine(Target, "shop/d"));
        _ = File.CreateSymbolicLink(Path.Combine(Target, "shop/d"), outside);
        await File.WriteAllTextAsync(Path.Combine(Directory.CreateDirectory(Path.Combine(Target, "later")).FullName, ".t"), "replayed");
        foreach (var intact in (int[])[0, 1, 3, 6])
        {
            File.Move(Path.Combine(Store, "c1", ObjectNames.Part(Id, intact)), Path.Combine(_root, $"{intact}"));
        }

        Assert.Equal(550, FetchedFiles.Prune(copy, Target));
        await CopyWriter.RestoreAsync(Vault, Id, copy, Target, Pace.Of(0), new Reports(), CancellationToken.None);

        Assert.Equal(before, Read(Target));
        Assert.False(Directory.Exists(Path.Combine(Target, "later")));
        Assert.Equal("mine", await File.ReadAllTextAsync(outside));
    }

    [Fact]
    public async Task A_restore_obeys_its_rate_limit()
    {
        var before = Files(("ibdata1", 3 << 20));
        var copy = await SendAsync(before, 1 << 20);
        var clock = new FakeTimeProvider();
        var since = clock.GetTimestamp();
        var pace = new Pace(new CopyRate(2), () => false, clock);
        var reports = new Reports();

        var restoring = CopyWriter.RestoreAsync(Vault, Id, copy, Target, pace, reports, CancellationToken.None);
        await Eventually.HoldsAsync("the first MiB is written while the clock stands", () => reports.All.Count == 1);
        await Eventually.HoldsAsync("the restore ends", () =>
        {
            clock.Advance(TimeSpan.FromMilliseconds(50));
            return restoring.IsCompleted;
        });

        await restoring;
        Assert.True(clock.GetElapsedTime(since).TotalSeconds > 0.9, "the third MiB is due after one second");
        Assert.Equal(before, Read(Target));
    }

    [Fact]
    public async Task A_copy_that_a_release_wrote_with_Brotli_is_restored()
    {
        var before = Files(("ibdata1", 100));
        var (plain, packed) = (Convert.FromHexString(before["ibdata1"]), new byte[200]);
        Assert.True(BrotliEncoder.TryCompress(plain, packed, out var length, quality: 1, window: 22));
        await Vault.WriteAsync(ObjectNames.Part(Id, 0), packed.AsMemory(0, length), CancellationToken.None);
        var copy = Manifest([new CopiedFile("ibdata1", 100)], [PartCodec.Hash(plain)], 100) with { Format = BaseCopy.WithBrotli };
        await CopyManifests.WriteAsync(Vault, Id, copy, CancellationToken.None);

        var read = await BaseCopies.ReadAsync(Vault, Id, CancellationToken.None);
        await CopyWriter.RestoreAsync(Vault, Id, read!, Target, Pace.Of(0), new Reports(), CancellationToken.None);

        Assert.Equal(before, Read(Target));
    }

    [Theory]
    [InlineData(50, 6, 100, 50)]
    [InlineData(50, 6, 2000, 190)]
    [InlineData(50, null, 2000, 50)]
    [InlineData(0, 6, 2000, 0)]
    public void The_rate_is_raised_if_a_copy_would_take_too_long(int rate, int? hours, long gibibytes, int expected)
    {
        var order = new CopyOrder
        {
            Node = "n", Mysqld = null!, Agent = null!, Cloning = null!, Scratch = "", Acknowledged = null!, Rate = rate,
            Longest = hours * TimeSpan.FromHours(1),
        };
        Assert.Equal(expected, order.RateFor(gibibytes << 30));
    }

    [Fact]
    public async Task Files_that_are_sent_are_deleted_and_the_others_stay()
    {
        var files = Files(("a", 100), ("b", 100));
        using var ends = new CancellationTokenSource();
        var sent = 0;
        _ = await Assert.ThrowsAnyAsync<Exception>(() => SendAsync(files, 50, (piece, _) =>
        {
            if (piece.File.Path == "b" && Interlocked.Increment(ref sent) == 2)
            {
                // The other worker may still send a part of a, which the exception would cancel.
                Assert.True(SpinWait.SpinUntil(() => !File.Exists(Path.Combine(_root, "data", "a")), TimeSpan.FromSeconds(30)));
                throw new InvalidOperationException("the second half of b");
            }
        }));
        Assert.Equal(["b"], Read(Path.Combine(_root, "data")).Keys);
    }

    [Fact]
    public async Task A_damaged_part_is_named()
    {
        var copy = await SendAsync(Files(("a", 400)), 100);
        string Part(int number) => Path.Combine(Store, "c1", ObjectNames.Part(Id, number));
        var good = await File.ReadAllBytesAsync(Part(2));

        File.Delete(Part(2));
        await RefusedAsync(copy, "00000002", "is missing");
        await File.WriteAllBytesAsync(Part(2), good[..^1]);
        await RefusedAsync(copy, "00000002", "");
        File.Copy(Part(1), Part(2), overwrite: true);
        await RefusedAsync(copy, "00000002", "");

        // Anyone with the key can seal arbitrary content; the manifest's hashes detect that.
        File.Delete(Part(2));
        var other = await Vault.ReadAsync(ObjectNames.Part(Id, 1), CancellationToken.None);
        await Vault.WriteAsync(ObjectNames.Part(Id, 2), other, CancellationToken.None);
        await RefusedAsync(copy, "00000002", "does not match the hash");
        File.Delete(Part(2));
        await Vault.WriteAsync(ObjectNames.Part(Id, 2), new byte[5000], CancellationToken.None);
        await RefusedAsync(copy, "00000002", "is not a part");

        await File.WriteAllBytesAsync(Part(2), good);
        await CopyWriter.RestoreAsync(Vault, Id, copy, Target, Pace.Of(0), new Reports(), CancellationToken.None);
    }

    [Theory]
    [InlineData("../a")]
    [InlineData("..")]
    [InlineData("x/..")]
    [InlineData("/etc/passwd")]
    [InlineData("a/b/c")]
    [InlineData("a b")]
    [InlineData("a\n")]
    [InlineData("")]
    [InlineData("ä")]
    [InlineData("a\\b")]
    public async Task A_manifest_with_an_unsafe_path_is_refused_before_anything_is_written(string path)
    {
        var copy = await SendAsync(Files(("a", 10)), 100);
        var forged = copy with { Files = [new CopiedFile(path, 10)] };
        var refused = await Assert.ThrowsAsync<BackupDamagedException>(
            () => CopyWriter.RestoreAsync(Vault, Id, forged, Target, Pace.Of(0), new Reports(), CancellationToken.None));
        Assert.Contains("not a valid path in a data directory", refused.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Target));
    }

    [Fact]
    public void An_inconsistent_manifest_is_refused()
    {
        var good = Manifest([new CopiedFile("a", 10), new CopiedFile("b/c", 0)], ["00"], 10);
        Assert.Equal(good.Files.AsEnumerable(), Parse(good).Files);
        Refused(good with { Parts = [] }, "its files need 1");
        Refused(good with { Format = 3 }, "newer version");
        Refused(good with { PartLength = 0 }, "0 bytes");
        Refused(good with { PartLength = int.MaxValue }, "2147483647 bytes");
        Refused(good with { Files = [.. good.Files, new CopiedFile("a", 0)] }, "'a' twice");
        Refused(good with { Files = [.. good.Files, new CopiedFile("b", 0)] }, "name for a file and a folder");
        Refused(good with { Folders = ["../x"] }, "not a schema directory");
        Refused(good with { Folders = ["x/y"] }, "not a schema directory");
        Refused(good with { Folders = ["a"] }, "name for a file and a folder");
        Refused(good with { Files = [new CopiedFile("a", -1)] }, "-1 bytes");
        Refused(good with { Files = [new CopiedFile("a", long.MaxValue), new CopiedFile("b", long.MaxValue)] }, "larger than any disk");
        Refused(good with { Files = [new CopiedFile("a", long.MaxValue)] }, "larger than any disk");

        static BaseCopy Parse(BaseCopy copy) =>
            CopyManifests.Parse(JsonSerializer.SerializeToUtf8Bytes(copy, BackupJson.Default.BaseCopy), "m");

        static void Refused(BaseCopy copy, string why) =>
            Assert.Contains(why, Assert.Throws<BackupDamagedException>(() => Parse(copy)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Memory_does_not_grow_with_the_data()
    {
        const int length = 400 << 20;
        var data = Directory.CreateDirectory(Path.Combine(_root, "data")).FullName;
        await using (var file = File.Create(Path.Combine(data, "large.ibd")))
        {
            var some = new byte[1 << 20];
            for (var written = 0; written < length; written += some.Length)
            {
                new Random(written).NextBytes(some);
                await file.WriteAsync(some);
            }
        }

        await using var storage = new NullStorage();
        // All allocations count. The size of the heap would also depend on when the leftovers of other tests are freed.
        var before = GC.GetTotalAllocatedBytes(precise: true);
        var sender = new PartSender(new BackupVault(storage, _keys, "c1"), Id, data, [new CopiedFile("large.ibd", length)], 16 << 20);
        Assert.Equal(25, (await sender.SendAsync(new Reports(), CancellationToken.None)).Length);
        Assert.InRange(GC.GetTotalAllocatedBytes(precise: true) - before, 16 << 20, 320 << 20);
    }

    [Fact]
    public async Task A_non_empty_target_folder_is_left_unchanged()
    {
        var copy = await SendAsync(Files(("a", 10)), 100);
        _ = Directory.CreateDirectory(Target);
        await File.WriteAllTextAsync(Path.Combine(Target, "mine"), "mine");
        var refused = await Assert.ThrowsAsync<CopyException>(
            () => CopyWriter.RestoreAsync(Vault, Id, copy, Target, Pace.Of(0), new Reports(), CancellationToken.None));
        Assert.Equal(CopyProblem.Occupied, refused.Problem);
        Assert.Equal(["mine"], Read(Target).Keys);
    }

    private async Task RefusedAsync(BaseCopy copy, string part, string why)
    {
        var refused = await Assert.ThrowsAsync<BackupDamagedException>(
            () => CopyWriter.RestoreAsync(Vault, Id, copy, Target, Pace.Of(0), new Reports(), CancellationToken.None));
        Assert.EndsWith(part, refused.Name, StringComparison.Ordinal);
        Assert.Contains(why, refused.Message, StringComparison.Ordinal);
        Directory.Delete(Target, recursive: true);
    }

    private static SortedDictionary<string, string> Files(params (string Path, int Length)[] files) => new(
        files.ToDictionary(
            f => f.Path, f => Convert.ToHexString([.. Enumerable.Range(f.Path.Length, f.Length).Select(i => (byte)(i * 7))])),
        StringComparer.Ordinal);

    private async Task<BaseCopy> SendAsync(
        SortedDictionary<string, string> files, int partLength, Action<CopyPiece, ReadOnlySpan<byte>>? inspect = null)
    {
        var data = Path.Combine(_root, "data");
        foreach (var (path, content) in files)
        {
            _ = Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(data, path))!);
            await File.WriteAllBytesAsync(Path.Combine(data, path), Convert.FromHexString(content));
        }

        ImmutableArray<CopiedFile> listed = [.. files.Select(f => new CopiedFile(f.Key, f.Value.Length / 2))];
        var sender = new PartSender(Vault, Id, data, listed, partLength) { Inspect = inspect ?? ((_, _) => { }) };
        var copy = Manifest(listed, await sender.SendAsync(new Reports(), CancellationToken.None), partLength);
        await CopyManifests.WriteAsync(Vault, Id, copy, CancellationToken.None);
        return (await BaseCopies.ReadAsync(Vault, Id, CancellationToken.None))!;
    }

    private static BaseCopy Manifest(ImmutableArray<CopiedFile> files, ImmutableArray<string> parts, int partLength) => new()
    {
        Format = BaseCopy.WithZstandard,
        Transactions = GtidSet.Empty, Begun = DateTimeOffset.UnixEpoch, Ended = DateTimeOffset.UnixEpoch, Node = "n", Server = "8.4.2",
        Settings = ImmutableSortedDictionary<string, string>.Empty, Files = files, Parts = parts, PartLength = partLength,
    };

    private static SortedDictionary<string, string> Read(string folder) => new(
        Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories).ToDictionary(
            f => Path.GetRelativePath(folder, f), f => Convert.ToHexString(File.ReadAllBytes(f))), StringComparer.Ordinal);

    /// <summary>Discards all writes.</summary>
    private sealed class NullStorage : IBackupStorage
    {
        public string Place => "nowhere";

        public Task<bool> PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellation) => Task.FromResult(true);

        public Task<byte[]?> GetAsync(string name, CancellationToken cancellation) => throw new NotSupportedException();

        public IAsyncEnumerable<StoredObject> ListAsync(string prefix, string after, CancellationToken cancellation) =>
            throw new NotSupportedException();

        public Task<IReadOnlyList<string>> FoldersAsync(string prefix, CancellationToken cancellation) => throw new NotSupportedException();

        public Task<IReadOnlyList<StoredObject>> FindAsync(IReadOnlyList<string> names, CancellationToken cancellation) =>
            throw new NotSupportedException();

        public Task DeleteAsync(string name, CancellationToken cancellation) => throw new NotSupportedException();

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }

    private sealed class Reports : IProgress<CopyProgress>
    {
        public List<CopyProgress> All { get; } = [];

        public void Report(CopyProgress value) => All.Add(value);
    }
}
