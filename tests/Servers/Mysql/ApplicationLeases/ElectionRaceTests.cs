using System.Collections.Concurrent;
using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Tests.Fixtures.ApplicationLeases;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.ApplicationLeases;

/// <summary>Runs many concurrent candidates and checks only their beliefs.</summary>
[Collection(ElectionServer.Name)]
public sealed class ElectionRaceTests(ElectionServer server, ITestOutputHelper output)
{
    /// <summary>
    /// Much longer than a lease. If candidates gave up a late call, their new logins and their abandoned calls would keep all answers late.
    /// </summary>
    private static readonly TimeSpan CallTimeout = TimeSpan.FromMinutes(1);

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task One_of_64_concurrent_candidates_wins_each_of_20_services_without_a_deadlock()
    {
        var clients = new List<DbConnection>();
        while (clients.Count < 64)
        {
            clients.Add(await server.ConnectAsync()); // one by one, because the deadline is meant for one login
        }

        for (var service = 0; service < 20; service++)
        {
            using var gate = new Barrier(64);
            var answers = await Task.WhenAll(clients.Select((client, i) => Task.Factory.StartNew(
                () =>
                {
                    gate.SignalAndWait();
                    using var command = client.CreateCommand();
                    command.CommandText = $"CALL mysqlha_election.campaign('race-{service}', 'c{i}', 60000)";
                    using var reader = command.ExecuteReader();
                    Assert.True(reader.Read());
                    return (
                        Won: Convert.ToInt64(reader["leads"]) == 1, Leader: (string)reader["leader"],
                        Term: Convert.ToInt64(reader["term"]));
                },
                TaskCreationOptions.LongRunning)));
            Assert.Single(answers, a => a.Won);
            Assert.Single(answers.Select(a => a.Leader).Distinct());
            Assert.All(answers, a => Assert.Equal(1, a.Term));
        }

        foreach (var client in clients)
        {
            await client.DisposeAsync();
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public Task Leaders_never_overlap_if_candidates_resign_or_pause() => ElectSafelyAsync();

    /// <summary>Each answer takes longer than the first round's lease, as on a busy machine.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public Task Leaders_never_overlap_if_answers_are_late() =>
        WithChangedSqlAsync("CALL _tell(service, won,", "DO SLEEP(0.7); CALL _tell(service, won,", ElectSafelyAsync);

    [Theory]
    [InlineData("SET won = the_holder IS NULL;", "SET won = NOT the_holder <=> candidate;")] // gives it without comparing
    [InlineData("began_us + length_ms * 1000 <= now_us THEN", "began_us + length_ms * 500 <= now_us THEN")] // half the lease
    [InlineData("candidate, the_term + 1, lease_ms", "candidate, the_term, lease_ms")] // the same term for the next one
    [Trait(Tier.Name, Tier.Nightly)]
    public Task The_belief_check_detects_a_faulty_procedure(string right, string wrong) =>
        WithChangedSqlAsync(right, wrong, async () =>
        {
            var beliefs = await RunAsync(services: 2, candidatesEach: 6, enough: all => BeliefCheck.Violations(all).Count > 0);
            Assert.NotEmpty(BeliefCheck.Violations(beliefs));
        });

    /// <summary>The terms in which a candidate led.</summary>
    private static int Terms(IEnumerable<Belief> beliefs) => beliefs.Where(b => b.Lasted).DistinctBy(b => (b.Service, b.Term)).Count();

    private async Task ElectSafelyAsync()
    {
        static bool Enough(IEnumerable<Belief> all) => Terms(all) >= 10;
        var beliefs = await RunAsync(services: 5, candidatesEach: 8, Enough);
        Assert.Empty(BeliefCheck.Violations(beliefs));
        Assert.True(Enough(beliefs), "too few leaders were elected");
    }

    private async Task WithChangedSqlAsync(string original, string replacement, Func<Task> test)
    {
        var changed = ElectionSql.Statements.Select(s => s.Replace(original, replacement, StringComparison.Ordinal)).ToList();
        Assert.NotEqual(ElectionSql.Statements, changed);
        try
        {
            await server.RunAsOwnerAsync(changed);
            await test();
        }
        finally
        {
            await server.RunAsOwnerAsync(ElectionSql.Statements);
        }
    }

    /// <summary>
    /// Runs rounds of ten leases until the beliefs of all rounds are enough, and doubles the lease for each round. Nobody leads while
    /// answers take longer than the lease, so a slow machine needs a longer lease, not only more time.
    /// </summary>
    private async Task<IReadOnlyCollection<Belief>> RunAsync(
        int services, int candidatesEach, Func<IReadOnlyCollection<Belief>, bool> enough)
    {
        var beliefs = new ConcurrentQueue<Belief>();
        var run = Guid.NewGuid(); // avoids the leases of earlier tests
        for (var round = 0; round < 5 && !enough(beliefs); round++)
        {
            var lease = TimeSpan.FromMilliseconds(600 << round);
            var candidates = Enumerable.Range(0, services * candidatesEach)
                .Select(i => new Candidate(
                    $"{run:N}-{i % services}", $"c{i}", lease, CallTimeout, server.ConnectAsync, beliefs, seed: (round * 100) + i))
                .ToList();
            using var stop = new CancellationTokenSource(lease * 10);
            await Task.WhenAll(candidates.Select(c => c.RunAsync(stop.Token)));
            output.WriteLine($"lease {lease.TotalMilliseconds} ms: {beliefs.Count} beliefs and {Terms(beliefs)} terms so far; "
                + $"errors: {Candidate.ErrorsOf(candidates)}");
        }

        return beliefs;
    }
}
