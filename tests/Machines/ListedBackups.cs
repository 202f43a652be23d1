using System.Text.Json;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Machines;

/// <summary>The parsed output of <c>mysqlha backup list</c>.</summary>
internal sealed record ListedBackups(DateTimeOffset? Until, IReadOnlyList<JsonElement> Copies)
{
    /// <summary>Waits for backups that fit, and fails with the last answer.</summary>
    /// <param name="run">Runs a command on the machine.</param>
    public static Task ExpectAsync(Func<string, Task<string>> run, Func<ListedBackups, bool> condition) => Eventually.ReadAsync(
        "the expected backups are listed",
        () => run("sudo mysqlha backup list --json 2>&1 || true"),
        answer => Read(answer) is { } backups && condition(backups),
        seconds: 180,
        every: StackFixture.Pause);

    /// <summary>Null: they cannot be listed yet.</summary>
    private static ListedBackups? Read(string answer) =>
        answer.StartsWith('{') && JsonElement.Parse(answer).TryGetProperty("backups", out var backups)
            ? backups.Deserialize<ListedBackups>(JsonSerializerOptions.Web)
            : null;
}
