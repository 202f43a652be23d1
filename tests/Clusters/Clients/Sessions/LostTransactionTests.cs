using MySqlHa.Packets;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Clusters.Sessions.RawClient;

namespace MySqlHa.Tests.Clusters.Sessions;

/// <summary>Clients lose a transaction in one change of leader, and go on whatever the answers are. The leader's rows judge.</summary>
[Collection(ClusterCollection.Name)]
public sealed class LostTransactionTests(SandboxCluster cluster) : SessionStory(cluster)
{
    private const string Lost = "INSERT t (v) VALUES ('lost #')", Kept = "INSERT t (v) VALUES ('kept #')";
    private const string Explicit = $"BEGIN | {Lost}", Implicit = $"SET autocommit = 0 | {Lost}";
    private const string Prepared = "prepared ";

    /// <summary>Commands are separated by " | ".</summary>
    private static readonly (string Before, string After, string Answers)[] Cases =
    [
        (Explicit, $"SELECT DATABASE() | init-db | {Lost} | COMMIT | {Kept}", "1213 ok 1213 1213 ok"),
        (Explicit, $"SELECT 1 | ping | {Lost} | ROLLBACK | {Kept}", "1213 ok 1213 ok ok"),
        (Implicit, $"SELECT 1 | {Lost} | COMMIT | {Kept} | COMMIT", "1213 1213 1213 ok ok"),
        (Implicit, $"SET autocommit = 1 | {Lost}", "1213 closed"),
        (Explicit, $"SET autocommit = 1 | SET autocommit = 0 | {Lost} | COMMIT", "1213 1213 1213 1213"),
        (Explicit, $"{Prepared}{Lost} | {Prepared}{Lost} | {Prepared}COMMIT | {Prepared}{Kept}", "1213 1213 1213 ok"),
        (Explicit, $"DO 1 | {Lost}; COMMIT | {Lost}; ROLLBACK | {Lost}; BEGIN | {Lost}", "1213 1213 1213 1213 1213"),
        (Explicit, $"DO 1 | SET TRANSACTION READ WRITE; {Lost} | SET TRANSACTION READ WRITE | {Lost}", "1213 1213 ok 1213"),
        (Implicit, $"DO 1 | {Lost} | CREATE TABLE u (n INT) | UNLOCK TABLES | {Lost}", "1213 1213 1213 1213 1213"),
        (Explicit, $"BEGIN | {Lost} | COMMIT", "1213 1213 1213"),
        (Explicit, $"COMMIT AND CHAIN | {Lost} | ROLLBACK", "1213 1213 ok"),
        ($"{Explicit} | SAVEPOINT s", $"DO 1 | ROLLBACK TO s | ROLLBACK WORK TO SAVEPOINT s | {Lost}", "1213 1213 1213 1213"),
        ("SET autocommit = 0 | SAVEPOINT s", $"{Lost} | ROLLBACK TO s | COMMIT", "1213 1213 1213"),
        (Explicit, $"DO 1 | BEGIN nonsense | ping | ROLLBACK nonsense | /*!99999 ROLLBACK */ | {Lost}", "1213 1064 ok 1064 1213 1213"),
        ("BEGIN | SELECT UUID()", $"DO 1 | {Lost} | COMMIT", "1213 1213 1213"),

        // Programs that try again.
        (Explicit, $"{Lost} | ROLLBACK | BEGIN | {Kept} | COMMIT", "1213 ok ok ok ok"),
        (Implicit, $"{Lost} | ROLLBACK | {Kept} | SET autocommit = 1", "1213 ok ok ok"),
        (Explicit, $"{Lost} | START TRANSACTION | {Kept} | COMMIT", "1213 ok ok ok"),
        (Explicit, $"{Lost} | SET SESSION TRANSACTION READ WRITE; BEGIN; {Kept}; COMMIT | DO 1", "1213 ok ok"),
        ($"SET completion_type = CHAIN | {Explicit}", $"COMMIT | {Lost} | ROLLBACK | {Kept} | COMMIT AND NO CHAIN", "1213 1213 ok ok ok"),
        (Explicit, $"{Lost} | reset | {Kept}", "1213 ok ok"),
        (Explicit, $"ROLLBACK | {Kept}", "ok ok"),
        ("SET autocommit = 0 | SAVEPOINT s | COMMIT", $"{Kept} | COMMIT", "ok ok"),
    ];

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public Task No_part_of_a_transaction_commits_that_a_crash_has_ended() => PlayAsync(() => CrashAsync());

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public Task No_part_of_a_transaction_commits_that_a_switchover_has_ended() => PlayAsync(SwitchOverAsync);

    private static string[] Commands(string text, int number) => text.Replace("#", $"{number}", StringComparison.Ordinal).Split(" | ");

    private static async Task<string> AnswerAsync(RawClient client, string command)
    {
        var isPrepared = command.StartsWith(Prepared, StringComparison.Ordinal);
        if (!isPrepared && command != "init-db" && !command.Contains(';'))
        {
            var answer = await client.AskAsync(command);
            return answer.Length == 0 ? "ok" : answer.Split(' ')[^1];
        }

        byte[] packet = command switch
        {
            "init-db" => [(byte)CommandCode.InitDb, .. Bytes(Schema)],
            _ when isPrepared => OnStatement(CommandCode.Execute, await client.PrepareAsync(command[Prepared.Length..]), 0, 1, 0, 0, 0),
            _ => Query(command),
        };
        var last = (await client.ExchangeAsync(packet))[^1].Payload;
        return last[0] == Packet.Error ? $"{new SqlError(last).Number}" : "ok";
    }

    private async Task PlayAsync(Func<Task> change)
    {
        var clients = new List<RawClient>();
        foreach (var (number, one) in Cases.Index())
        {
            clients.Add(await AfterAsync(Commands(one.Before, number)));
        }

        var slow = await AfterAsync("BEGIN", Lost);
        var idleInPool = await AfterAsync("BEGIN", Lost);
        var busyInPool = await AfterAsync("BEGIN", Lost);
        await change();
        foreach (var client in new[] { slow, idleInPool, busyInPool })
        {
            Assert.Equal("1213", await AnswerAsync(client, Lost));
        }

        var wrong = new List<string>();
        foreach (var (number, one) in Cases.Index())
        {
            var answers = new List<string>();
            foreach (var command in Commands(one.After, number))
            {
                answers.Add(await AnswerAsync(clients[number], command));
            }

            if (!answers.SequenceEqual(one.Answers.Split(' ')))
            {
                wrong.Add($"{one}: {string.Join(' ', answers)}");
            }
        }

        Repository.None(wrong);
        await Eventually.HoldsAsync("a session that never rolls back is closed", async () => await busyInPool.AskAsync(Lost) == Closed);
        Assert.Equal(Closed, await idleInPool.AskAsync("ping"));
        await slow.DoAsync("ROLLBACK");
        Assert.False(slow.Status.HasFlag(ServerStatus.InTransaction));

        using var direct = await RawClient.OpenAsync(Leader, App, Schema, port: 3306);
        var kept = Cases.Index().Where(one => one.Item.After.Contains(Kept, StringComparison.Ordinal)).Select(one => $"kept {one.Index}");
        Assert.Equal(string.Join(' ', kept), await direct.AskAsync("SELECT v FROM t ORDER BY id"));
    }
}
