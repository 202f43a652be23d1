using System.Text.Json;
using MySqlHa.Machines.Hosts;
using Xunit;

namespace MySqlHa.Tests.Machines;

/// <summary>The parsed output of <c>mysqlha backup list</c>.</summary>
internal sealed record ListedBackups(DateTimeOffset? Until, IReadOnlyList<JsonElement> Copies)
{
    /// <summary>Waits for backups that fit, and fails with the last answer.</summary>
    /// <param name="run">Runs a command on the machine.</param>
    public static async Task ExpectAsync(Func<string, Task<string>> run, Func<ListedBackups, bool> condition)
    {
        var answer = "";
        var good = await Shell.UntilAsync(
            async () => Read(answer = await run("sudo mysqlha backup list --json 2>&1 || true")) is { } backups && condition(backups),
            TimeSpan.FromMinutes(3));
        Assert.True(good, answer);
    }

    /// <summary>Null: they cannot be listed yet.</summary>
    private static ListedBackups? Read(string answer) =>
        answer.StartsWith('{') && JsonDocument.Parse(answer).RootElement.TryGetProperty("backups", out var backups)
            ? backups.Deserialize<ListedBackups>(JsonSerializerOptions.Web)
            : null;
}
