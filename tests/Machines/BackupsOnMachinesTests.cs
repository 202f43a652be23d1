using MySqlHa.Tests.Fixtures.Acceptance;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Machines;

/// <summary>
/// The stack's keys <c>backup</c> and <c>restoreFrom</c> with real agents. The tests run in order and share state.
/// </summary>
[Collection("machines")]
[TestMethodOrderer(typeof(StoryOrder))]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class BackupsOnMachinesTests(BackedUpStack stack) : IClassFixture<BackedUpStack>
{
    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(1)]
    public async Task Backups_can_be_enabled_on_an_existing_stack()
    {
        await stack.OpenAsync();
        var (good, told) = await stack.Room.UpAsync(new Dictionary<string, string> { ["backup"] = """{"to": "none"}""" });
        Assert.True(good, told);
        await stack.AdmitAsync();

        (good, told) = await stack.Room.UpAsync(stack.Backup);
        Assert.True(good, told);
        await using (var connection = await stack.Room.ConnectToLeaderAsync())
        {
            _ = await SandboxCluster.DoAsync(connection, "CREATE DATABASE shop", within: 10);
            _ = await SandboxCluster.DoAsync(connection, "CREATE TABLE shop.orders (id INT PRIMARY KEY)", within: 10);
            _ = await SandboxCluster.DoAsync(connection, "INSERT INTO shop.orders VALUES (1), (2), (3)", within: 10);
        }

        var written = DateTimeOffset.UtcNow;
        await ListedBackups.ExpectAsync(
            command => stack.Room.ExecAsync(stack.Room.Leader(), command),
            backups => backups.Copies.Count > 0 && backups.Until > written);
        stack.Key = stack.Room.Output("backupKey");
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(2)]
    public async Task A_new_stack_restores_the_backups_even_after_a_failed_run()
    {
        Assert.NotEmpty(stack.Key);
        Assert.Equal(0, (await stack.Room.DeskAsync(desk => desk.DownAsync(force: false, default))).Exit);
        var restored = new Dictionary<string, string>(stack.Backup)
        {
            ["restoreFrom"] = $"s3://{S3Server.Bucket}/mysql", ["restoreKey"] = stack.Key,
        };

        // The new machines have no credentials for the bucket.
        var (good, told) = await stack.Room.UpAsync(restored);
        Assert.False(good, told);
        Assert.Contains("credentials", told, StringComparison.Ordinal);
        Assert.DoesNotContain(stack.Key.Split(' ')[^1].Trim(), told, StringComparison.Ordinal);
        await stack.AdmitAsync();

        (good, told) = await stack.Room.UpAsync(restored);
        Assert.True(good, told);
        await using (var connection = await stack.Room.ConnectToLeaderAsync())
        {
            Assert.Equal([1, 2, 3], await Column.ReadAsync(connection, "SELECT id FROM shop.orders ORDER BY id", Convert.ToInt32));
        }

        (good, told) = await stack.Room.UpAsync(restored);
        Assert.True(good, told);
        Assert.Matches(@"Resources: \d+ unchanged \(", told);
    }
}
