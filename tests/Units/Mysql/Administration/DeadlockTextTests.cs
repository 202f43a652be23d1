using MySqlHa.Administration;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Units.Administration;

public sealed class DeadlockTextTests
{
    internal static string Status(string first, string second = "DELETE FROM t WHERE id = 4711", string client = "10.0.0.5 shop") =>
        $"""
        ------------------------
        LATEST DETECTED DEADLOCK
        ------------------------
        2026-03-01 03:00:00 1403
        *** (1) TRANSACTION:
        TRANSACTION 1234, ACTIVE 5 sec starting index read
        MySQL thread id 12, OS thread handle 1403, query id 55 {client} updating
        {first}

        *** (1) HOLDS THE LOCK(S):
        RECORD LOCKS space id 2 page no 4 n bits 72 index PRIMARY of table `shop`.`held` trx id 1234 lock_mode X
         0: len 6; hex 736563726574; asc secret;;

        *** (1) WAITING FOR THIS LOCK TO BE GRANTED:
        RECORD LOCKS space id 3 page no 4 n bits 72 index by_name of table `shop`.`t` trx id 1234 lock_mode X waiting

        *** (2) TRANSACTION:
        MySQL thread id 13, OS thread handle 1404, query id 56 localhost batch updating
        {second}

        *** (2) WAITING FOR THIS LOCK TO BE GRANTED:
        TABLE LOCK table `shop`.`a``b` trx id 1235 lock mode AUTO-INC waiting
        *** WE ROLL BACK TRANSACTION (2)
        """;

    [Fact]
    public void Both_parties_are_read_without_their_values() => Assert.Equal(
        [
            new DeadlockParty(new PastSession(12, "shop@10.0.0.5", "UPDATE t SET a = ?", false), "shop.t, index by_name", false),
            new DeadlockParty(new PastSession(13, "batch@localhost", "DELETE FROM t WHERE id = ?", false), "shop.a`b", true),
        ],
        DeadlockText.Read(Status("UPDATE t\nSET a = 'secret'")));

    [Theory]
    [InlineData("::1 shop", "shop@::1")]
    [InlineData("web.example.com 10.0.0.5 shop", "shop@10.0.0.5")]
    [InlineData("Applying batch of row changes", "replication")]
    public void The_account_is_found_in_each_form_of_its_line(string client, string account) =>
        Assert.Equal(account, DeadlockText.Read(Status("DO 1", client: client))[0].Session.Account);

    [Fact]
    public void A_string_that_looks_like_the_status_and_a_cut_status_show_no_value()
    {
        var lines = Status("secret", "secret", "10.0.0.5 secret").Replace("`shop`", "`secret`").Split('\n');
        for (var seed = 0; seed < 1000; seed++)
        {
            var random = new Random(seed);
            var value = string.Join('\n', lines.Skip(random.Next(lines.Length)).Take(random.Next(12)));
            var status = Status($"INSERT INTO t VALUES ('\n{value}\n')");

            var parties = DeadlockText.Read(seed % 2 == 0 ? status : status[..random.Next(status.Length)]);

            Assert.False(string.Concat(parties).Contains("secret", StringComparison.Ordinal), $"seed {seed}: {string.Concat(parties)}");
        }
    }
}
