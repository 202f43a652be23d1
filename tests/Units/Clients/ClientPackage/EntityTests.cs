using Microsoft.EntityFrameworkCore;
using MySqlConnector;
using MySqlHa.Client;
using Xunit;
using static MySqlHa.Tests.Units.ClientPackage.FakeMysqld;

namespace MySqlHa.Tests.Units.ClientPackage;

/// <summary>Which operations EF Core retries with <c>EnableMySqlHaRetries</c>, and which it never retries.</summary>
public sealed class EntityTests
{
    [Fact]
    public async Task Changes_are_saved_again_if_the_connection_ends_before_the_commit()
    {
        await using var env = CreateFixture();
        var left = 1;
        var answers = env[0].Answers!;
        env[0].Answers = s => IsInsert(s) && Interlocked.Exchange(ref left, 0) == 1 ? Answer.HangUp : answers(s);
        await SaveAsync(env);
        Assert.Equal(2, env.Statements.Count(IsInsert));
        Assert.Equal(1, env.Statements.Count(s => s == "commit"));
    }

    [Fact]
    public async Task An_unanswered_commit_is_reported_as_unknown_even_for_a_single_row()
    {
        await using var env = CreateFixture();
        env.Once("commit", Answer.HangUp);
        _ = await Assert.ThrowsAsync<CommitUnknownException>(() => SaveAsync(env));
        Assert.Equal(1, env.Statements.Count(IsInsert));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 2)]
    public async Task An_unanswered_commit_is_retried_only_if_the_rows_are_missing(bool committed, int times)
    {
        await using var env = CreateFixture(committed ? 1 : 0);
        env.Once("commit", Answer.HangUp);
        await using var shop = new Shop(env.Source);
        _ = shop.Orders.Add(new Order { Id = 1 });
        await shop.Database.CreateExecutionStrategy().ExecuteInTransactionAsync(
            async cancellation => await shop.SaveChangesAsync(acceptAllChangesOnSuccess: false, cancellation),
            cancellation => shop.Orders.AsNoTracking().AnyAsync(o => o.Id == 1, cancellation));
        Assert.Equal(times, env.Statements.Count(IsInsert));
        var before = env.Statements.TakeWhile(s => !s.StartsWith("SELECT EXISTS", StringComparison.Ordinal))
            .Last(s => s.Contains("isolation level", StringComparison.Ordinal));
        Assert.Contains("serializable", before, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_autocommit_statement_is_not_retried()
    {
        await using var env = CreateFixture();
        env.Once("UPDATE orders SET paid = 1", Answer.HangUp);
        await using var shop = new Shop(env.Source);
        _ = await Assert.ThrowsAsync<CommitUnknownException>(() => shop.Database.ExecuteSqlRawAsync("UPDATE orders SET paid = 1"));
        Assert.Equal(1, env.Statements.Count(s => s.StartsWith("UPDATE", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_query_is_retried()
    {
        await using var env = CreateFixture(1);
        var left = 1;
        var answers = env[0].Answers!;
        env[0].Answers = s => s.StartsWith("SELECT", StringComparison.Ordinal) && Interlocked.Exchange(ref left, 0) == 1
            ? Answer.HangUp
            : answers(s);
        await using var shop = new Shop(env.Source);
        Assert.True(await shop.Orders.AnyAsync(o => o.Id == 1));
    }

    [Fact]
    public async Task A_context_fails_over_from_an_unresponsive_node()
    {
        await using var env = new ClientFixture(nodes: 2, "Allow User Variables=True;Connection Timeout=3");
        env[0].Silent = true;
        env[1].Answers = AnswersWith(1);
        await using var shop = new Shop(env.Source);
        Assert.True(await shop.Orders.AnyAsync(o => o.Id == 1));
        Assert.Equal(1, env[0].Logins);
    }

    [Fact]
    public async Task Retries_end_with_the_last_error_after_the_timeout()
    {
        await using var env = CreateFixture();
        env[0].Refusal = Answer.Error(1053, "no writable leader for 2 s");
        await using var shop = new Shop(env.Source, TimeSpan.FromMilliseconds(100));
        var error = await Assert.ThrowsAsync<Microsoft.EntityFrameworkCore.Storage.RetryLimitExceededException>(
            () => shop.Orders.AnyAsync(o => o.Id == 1));
        _ = Assert.IsType<MySqlException>(error.InnerException);
    }

    private static ClientFixture CreateFixture(int found = 0)
    {
        var env = new ClientFixture(more: "Allow User Variables=True");
        env[0].Answers = AnswersWith(found);
        return env;
    }

    private static Func<string, Answer?> AnswersWith(int found) => statement =>
        IsInsert(statement) ? Answer.OneRow : statement.StartsWith("SELECT", StringComparison.Ordinal) ? Answer.Number(found) : null;

    private static bool IsInsert(string statement) => statement.Contains("INSERT INTO", StringComparison.Ordinal);

    private static async Task SaveAsync(ClientFixture env)
    {
        await using var shop = new Shop(env.Source);
        _ = shop.Orders.Add(new Order { Id = 1 });
        _ = await shop.SaveChangesAsync();
    }

    private sealed class Order
    {
        public int Id { get; set; }
    }

    private sealed class Shop(MySqlHaDataSource source, TimeSpan? timeout = null) : DbContext
    {
        public DbSet<Order> Orders => Set<Order>();

        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
            _ = optionsBuilder.UseMySql(source, new MySqlServerVersion(new Version(8, 4))).EnableMySqlHaRetries(timeout);

        protected override void OnModelCreating(ModelBuilder modelBuilder) =>
            _ = modelBuilder.Entity<Order>().Property(o => o.Id).ValueGeneratedNever();
    }
}
