using System.Text;
using MySqlHa.Backups;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Backups;

public sealed class SealingKeyFileTests : IDisposable
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly TemporaryDirectory _directory = new();
    private readonly BackupKeys _keys = new([BackupKey.Make(), BackupKey.Make()]);

    private string Path => _directory.File("backup.key");

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_created_file_can_be_read_and_is_never_overwritten()
    {
        BackupKeyFile.Create(Path, _keys);
        Assert.Equal(Private, File.GetUnixFileMode(Path));
        Assert.Equal(Ids(_keys), Ids(BackupKeyFile.Read(Path)));
        var refused = Assert.Throws<BackupKeyException>(() => BackupKeyFile.Create(Path, new BackupKeys([BackupKey.Make()])));
        Assert.Contains(Path, refused.Message, StringComparison.Ordinal);
        Assert.Equal(Ids(_keys), Ids(BackupKeyFile.Read(Path)));
    }

    [Fact]
    public void Only_a_key_that_is_listed_as_saved_seals()
    {
        var (added, former) = (_keys.All[0].Id, _keys.All[1].Id);
        BackupKeyFile.Create(Path, _keys);
        File.WriteAllLines($"{Path}.saved", [former]);
        Assert.Equal([former, added], Ids(BackupKeyFile.Read(Path)));

        File.WriteAllLines($"{Path}.saved", [former, added]);
        Assert.Equal([added, former], Ids(BackupKeyFile.Read(Path)));

        File.WriteAllLines($"{Path}.saved", [BackupKey.Make().Id]);
        Assert.Contains("--replace", Assert.Throws<BackupKeyException>(() => BackupKeyFile.Read(Path)).Message, StringComparison.Ordinal);
    }

    public static TheoryData<string, string> Saved => new()
    {
        { "as it is", "K1\nK2\n" },
        { "without an end", "K1\nK2" },
        { "by Windows", "K1\r\nK2\r\n" },
        { "by an old Mac", "# ours\rK1\rK2\r" },
        { "with comments", "# new, 2026\n\nK1   # first\n  \n\t# old\n  K2\n" },
        { "pasted twice", "K1\nK2\nK1\n" },
        { "with tabs", "K1\nK2\n".Replace("K1", "\tK1\t", StringComparison.Ordinal) },
    };

    [Theory]
    [MemberData(nameof(Saved))]
    public void Common_encodings_line_endings_and_comments_are_accepted(string how, string text)
    {
        var lines = BackupKeyText.Of(_keys).Split('\n');
        // A random key may have "K2" in it.
        text = string.Join(lines[0], text.Split("K1").Select(between => between.Replace("K2", lines[1], StringComparison.Ordinal)));
        foreach (var encoding in new[] { new UTF8Encoding(false), new UTF8Encoding(true), Encoding.Unicode, Encoding.BigEndianUnicode })
        {
            Write(Path, [.. encoding.GetPreamble(), .. encoding.GetBytes(text)]);
            Assert.True(Ids(_keys).SequenceEqual(Ids(BackupKeyFile.Read(Path))), $"{how}, {encoding.WebName}");
        }
    }

    [Theory]
    [InlineData("", "the file has no key")]
    [InlineData("# only this\n", "the file has no key")]
    [InlineData("K1\nsecret words\n", "line 2 is not a backup key")]
    [InlineData("MYSQLHA-RING-KEY-1\n", "line 1 is not a backup key")]
    [InlineData("MYSQLHA-BACKUP-KEY-2 a b", "another format")]
    [InlineData("MYSQLHA-BACKUP-KEY-1 0123456789abcdef", "2 words instead of 3")]
    [InlineData("MYSQLHA-BACKUP-KEY-1 0123456789abcdef c2VjcmV0", "damaged")]
    [InlineData("MYSQLHA-BACKUP-KEY-1 0123456789abcdef AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=", "damaged")]
    public void The_error_for_an_invalid_file_has_its_path_and_no_secret(string text, string why)
    {
        var first = BackupKeyText.Of(_keys).Split('\n')[0];
        Write(Path, Encoding.UTF8.GetBytes(text.Replace("K1", first, StringComparison.Ordinal)));
        var refused = Assert.Throws<BackupKeyException>(() => BackupKeyFile.Read(Path));
        Assert.Contains($"backup key {Path}", refused.Message, StringComparison.Ordinal);
        Assert.Contains(why, refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("c2Vj", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_is_refused_if_missing_too_large_or_readable_by_others()
    {
        Assert.Contains("does not exist", Refused(Path), StringComparison.Ordinal);
        BackupKeyFile.Create(Path, _keys);
        File.SetUnixFileMode(Path, Private | UnixFileMode.GroupRead);
        Assert.Contains("chmod 600", Refused(Path), StringComparison.Ordinal);
        Write(Path, new byte[70_000]);
        Assert.Contains("70000 bytes", Refused(Path), StringComparison.Ordinal);
        Assert.Contains("no such folder", Assert.Throws<BackupKeyException>(
            () => BackupKeyFile.Create(_directory.File("none/key"), _keys)).Message, StringComparison.Ordinal);
    }

    private static string Refused(string path) => Assert.Throws<BackupKeyException>(() => BackupKeyFile.Read(path)).Message;

    private static IEnumerable<string> Ids(BackupKeys keys) => keys.All.Select(k => k.Id);

    private static void Write(string path, byte[] bytes)
    {
        File.WriteAllBytes(path, bytes);
        File.SetUnixFileMode(path, Private);
    }
}
