using MySqlHa.Core;
using MySqlHa.Runtime;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Units.Runtime;

/// <summary>The agent reloads the ring key file while it runs.</summary>
public sealed class RingKeyJobTests : IDisposable
{
    private static readonly RingKey Old = RingKey.Create("old");
    private static readonly RingKey New = RingKey.Create("new");

    private readonly TemporaryDirectory _directory = new();
    private readonly List<RingKeys> _used = [];
    private readonly List<RingKeysNoted> _noted = [];

    private string KeyFile => _directory.File("ring.key");

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Changed_keys_are_applied_and_reported_once()
    {
        var watch = Watch();
        watch.Check();
        Assert.Empty(_used);
        Assert.Equal([Old.Fingerprint], Assert.Single(_noted).Fingerprints.AsEnumerable());

        RingKeyFile.Replace(KeyFile, RingKeys.Of(New, Old));
        watch.Check();
        watch.Check();

        Assert.Equal([New.Fingerprint, Old.Fingerprint], Assert.Single(_used).Fingerprints.AsEnumerable());
        Assert.Equal([New.Fingerprint, Old.Fingerprint], _noted[^1].Fingerprints.AsEnumerable());
        Assert.Equal((2, ""), (_noted.Count, _noted[^1].Problem));
    }

    [Theory]
    [InlineData("", "not a ring key")]
    [InlineData("MYSQLHA-RING-KEY-1\n", "not a complete ring key")]
    [InlineData(null, "does not exist")]
    [InlineData("open", "is open to other users (mode 0640)")]
    public void An_unusable_file_keeps_the_old_keys_and_is_reported_until_it_is_fixed(string? text, string says)
    {
        var watch = Watch();
        watch.Check();
        var whole = File.ReadAllText(KeyFile);
        File.Delete(KeyFile);
        if (text is not null)
        {
            File.WriteAllText(KeyFile, text == "open" ? whole : text);
            Mode(text == "open" ? UnixFileMode.GroupRead : UnixFileMode.None);
        }

        watch.Check();
        watch.Check();
        Assert.Empty(_used);
        Assert.Equal(2, _noted.Count);
        Assert.Contains(says, _noted[^1].Problem, StringComparison.Ordinal);
        Assert.EndsWith($"; the keys that it held before stay in force: {Old}", _noted[^1].Problem, StringComparison.Ordinal);
        Assert.Equal([Old.Fingerprint], _noted[^1].Fingerprints.AsEnumerable());

        File.WriteAllText(KeyFile, RingKeys.Of(Old, New).ToFileText());
        Mode(UnixFileMode.None);
        watch.Check();
        Assert.Single(_used);
        Assert.Equal("", _noted[^1].Problem);
    }

    private void Mode(UnixFileMode more)
    {
#pragma warning disable CA1416 // tests run on Linux
        File.SetUnixFileMode(KeyFile, UnixFileMode.UserRead | UnixFileMode.UserWrite | more);
#pragma warning restore CA1416
    }

    private RingKeyJob Watch()
    {
        Old.Save(KeyFile);
        return new RingKeyJob(KeyFile, RingKeys.Load(KeyFile), _used.Add, _noted.Add);
    }
}
