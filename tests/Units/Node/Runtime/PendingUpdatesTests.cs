using MySqlHa.Model;
using MySqlHa.Runtime;
using MySqlHa.Sessions;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Runtime;

public sealed class PendingUpdatesTests
{
    private static readonly DateTimeOffset Monday = new(2026, 3, 2, 6, 0, 0, TimeSpan.Zero);

    [Fact]
    public void The_need_keeps_its_first_time_through_later_updates_and_restarts_but_not_through_a_reboot()
    {
        using var folder = new TemporaryDirectory();
        var flag = folder.File("reboot-required");
        Assert.Null(Find("first boot", day: 0));

        File.WriteAllText(flag, "");
        File.SetLastWriteTimeUtc(flag, Monday.UtcDateTime);
        Assert.Equal(new RebootNeed(Monday, "updates of the system"), Find("first boot", day: 1));

        File.WriteAllText(flag, "again");
        File.WriteAllText(flag + ".pkgs", "libc6\nlinux-base\nlibc6\n");
        Assert.Equal(new RebootNeed(Monday, "updates of libc6, linux-base; old"), Find("first boot", day: 2, "old"));

        File.Delete(flag);
        Assert.Equal(new RebootNeed(Monday.AddDays(3), "old"), Find("second boot", day: 3, "old"));
        var restarted = new PendingUpdates(flag, folder.File("mark"), "second boot");
        Assert.Null(restarted.Find([], Monday.AddDays(4)));
        Assert.Equal(Monday.AddDays(3), restarted.Find(["old"], Monday.AddDays(4))?.Since);
        Assert.Null(restarted.Find([], Monday.AddDays(4)));
        Assert.Equal(Monday.AddDays(5), Find("second boot", day: 5, "old")?.Since);

        RebootNeed? Find(string boot, int day, params string[] outdated) =>
            new PendingUpdates(flag, folder.File("mark"), boot).Find(outdated, Monday.AddDays(day));
    }

    [Fact]
    public void A_library_of_any_name_and_folder_is_found_exactly_if_it_is_deleted()
    {
        var random = new Random(1);
        for (var run = 0; run < 1000; run++)
        {
            var name = $"lib{random.GetString("abz09_+-.", random.Next(1, 20))}.so.{random.Next(99)}";
            var folders = string.Concat(Enumerable.Range(0, random.Next(4)).Select(_ => random.GetString("abz09 -.", 6) + "/"));
            var line = $"{random.NextInt64():x}-{random.NextInt64():x} r--p 00001000 fe:00 {random.Next()}  /usr/lib/{folders}{name}";
            Assert.Null(ReplacedLibraries.In([line]));
            Assert.Equal(name, ReplacedLibraries.In([line + " (deleted)"]));
        }
    }

    [Theory]
    [InlineData("/usr/lib/aarch64-linux-gnu/libssl.so.3 (deleted)", "libssl.so.3")]
    [InlineData("/lib/x86_64-linux-gnu/libstdc++.so.6.0.33.dpkg-new (deleted)", "libstdc++.so.6.0.33")]
    [InlineData("/usr/lib64/libc.so.6;65f1a2b3 (deleted)", "libc.so.6")]
    [InlineData("/usr/lib/aarch64-linux-gnu/libssl.so.3", null)]
    [InlineData("/usr/lib/mysql/plugin/mysql_clone.so (deleted)", null)]
    [InlineData("/usr/lib/mysqlha/libcoreclr.so (deleted)", null)]
    [InlineData("/opt/mysqlha/mysql/8.4.2/usr/lib/libprotobuf.so.24 (deleted)", null)]
    [InlineData("/usr/lib/locale/locale-archive (deleted)", null)]
    [InlineData("/memfd:doublemapper (deleted)", null)]
    [InlineData("/[aio] (deleted)", null)]
    public void Only_replaced_libraries_of_the_system_count(string path, string? expected)
    {
        var line = $"7f1c2a000000-7f1c2a021000 r-xp 00000000 103:01 4721      {path}";
        Assert.Equal(expected, ReplacedLibraries.In([line, line]));
    }
}
