using System.Security.Cryptography;
using System.Text;
using MySqlHa.Backups;
using Xunit;

namespace MySqlHa.Tests.Units.Backups;

/// <summary>The constants were computed with Python's cryptography 48, from the description of the format alone.</summary>
public sealed class SealingTests
{
    private const string Name = "c1/log/0000000001/0000000001";
    private const int Chunk = 1 << 20;
    private const int Head = 44;

    private static readonly BackupKey Key = new([.. Enumerable.Range(0, 32).Select(i => (byte)i)]);
    private static readonly BackupKeys Keys = new([Key]);
    private static readonly byte[] Salt = [.. Enumerable.Range(64, 32).Select(i => (byte)i)];

    [Fact]
    public void The_id_of_a_key_never_changes() => Assert.Equal("f14d5724d2f19cff", Key.Id);

    [Theory]
    [InlineData("", "6d4563424b45fb0522c0e10bd9c63034")]
    [InlineData("hello", "653ca5e80dcb366c34b3288b683f3ade95250036a2")]
    public void Small_objects_match_the_reference_vectors(string content, string expected)
    {
        var made = SealedObject.Seal(Key, Name, Encoding.UTF8.GetBytes(content), Salt);
        Assert.Equal("4d484231" + Key.Id + Convert.ToHexStringLower(Salt) + expected, Convert.ToHexStringLower(made));
        Assert.Equal(content, Encoding.UTF8.GetString(SealedObject.Open(Keys, Name, made)));
    }

    [Theory]
    [InlineData(Chunk, "91b9d09b6fd671ed26078e82a85cd033a0c3d84761ba826870f76c31cd7f5039")]
    [InlineData(Chunk + 1, "5ea8015d27bfa76e2b118e6410dbba247f8418ba9788657ef3622c532a9eab78")]
    [InlineData((2 * Chunk) + 12345, "1bf82e430bcf2da0392457c57f198bc103247cde734921dae9aae54767680724")]
    public void Objects_of_several_chunks_match_the_reference_vectors(int length, string hash)
    {
        var content = Content(length);
        var made = SealedObject.Seal(Key, Name, content, Salt);
        Assert.Equal(hash, Convert.ToHexStringLower(SHA256.HashData(made)));
        Assert.Equal(content, SealedObject.Open(Keys, Name, made));
    }

    [Fact]
    public void The_same_content_is_sealed_differently_each_time()
    {
        Assert.NotEqual(SealedObject.Seal(Keys, Name, [1]), SealedObject.Seal(Keys, Name, [1]));
    }

    [Fact]
    public void Every_changed_byte_and_every_truncation_is_refused()
    {
        var made = SealedObject.Seal(Key, Name, Content(20), Salt);
        for (var i = 0; i < made.Length; i++)
        {
            var changed = made.ToArray();
            changed[i] ^= 1;
            Refused(changed);
            Refused(made[..i]);
        }

        Refused([.. made, 0]);
        Refused([.. made, .. made[Head..]]);
    }

    [Fact]
    public void Chunks_cannot_be_swapped_repeated_or_left_out()
    {
        const int Whole = Chunk + 16;
        var made = SealedObject.Seal(Key, Name, Content((3 * Chunk) + 5), Salt);
        var (head, chunks) = (made[..Head], made[Head..].Chunk(Whole).ToArray());
        var (first, second, third, last) = (chunks[0], chunks[1], chunks[2], chunks[3]);
        Assert.Equal((3 * Chunk) + 5, SealedObject.Open(Keys, Name, [.. head, .. first, .. second, .. third, .. last]).Length);
        Refused([.. head, .. second, .. first, .. third, .. last]);
        Refused([.. head, .. first, .. first, .. third, .. last]);
        Refused([.. head, .. first, .. second, .. last]);
        Refused([.. head, .. first, .. second, .. third]);
        Refused([.. head, .. last]);
    }

    [Fact]
    public void An_object_opens_only_under_its_own_name_and_with_its_own_key()
    {
        var made = SealedObject.Seal(Keys, Name, [1, 2, 3]);
        var other = new BackupKeys([BackupKey.Make()]);
        Assert.Throws<BackupDamagedException>(() => SealedObject.Open(Keys, Name.Replace("c1", "c2", StringComparison.Ordinal), made));
        var refused = Assert.Throws<BackupDamagedException>(() => SealedObject.Open(other, Name, made));
        Assert.Contains(Key.Id, refused.Message, StringComparison.Ordinal);
        Assert.Contains(other.First.Id, refused.Message, StringComparison.Ordinal);
        Assert.Equal([1, 2, 3], SealedObject.Open(new BackupKeys([other.First, Key]), Name, made));
    }

    private static byte[] Content(int length) => [.. Enumerable.Range(0, length).Select(i => (byte)((i * 7) + (i / 251)))];

    private static void Refused(byte[] bytes) => Assert.Throws<BackupDamagedException>(() => SealedObject.Open(Keys, Name, bytes));
}
