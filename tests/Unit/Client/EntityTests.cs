using Microsoft.EntityFrameworkCore;
using MySqlConnector;
using MySqlHa.Client;
using Xunit;
using static MySqlHa.Tests.Unit.Client.FakeMysqld;

namespace MySqlHa.Tests.Unit.Client;

/// <summary>Which operations EF Core retries with <c>EnableMySqlHaRetries</c>, and which it never retries.</summary>
public sealed class EntityTests
{
    [Fact]
    public async Task Changes_are_saved_again_if_the_connection_ends_before_the_commit()
    {
        await using var room = Room();
        var left = 1;
        var answers = room[0].Answers!;
        room[0].Answers = s => IsInsert(s) && Interlocked.Exchange(ref left, 0) == 1 ? Answer.HangUp : answers(s);
        await SaveAsync(room);
        Assert.Equal(2, room.Statements.Count(IsInsert));
        Assert.Equal(1, room.Statements.Count(s => s == "commit"));
    }

    [Fact]
    public async Task A_commit_without_an_answer_is_told_as_unknown_also_for_a_single_row()
    {
        await using var room = Room();
        room.Once("commit", Answer.HangUp);
        _ = await Assert.ThrowsAsync<CommitUnknownException>(() => SaveAsync(room));
        Assert.Equal(1, room.Statements.Count(IsInsert));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 2)]
    public async Task A_commit_without_an_answer_is_repeated_only_if_the_rows_are_not_there(bool committed, int times)
    {
        await using var room = Room(committed ? 1 : 0);
        room.Once("commit", Answer.HangUp);
        await using var shop = new Shop(room.Source);
        _ = shop.Orders.Add(new Order { Id = 1 });
        await shop.Database.CreateExecutionStrategy().ExecuteInTransactionAsync(
            async cancellation => await shop.SaveChangesAsync(acceptAllChangesOnSuccess: false, cancellation),
            cancellation => shop.Orders.AsNoTracking().AnyAsync(o => o.Id == 1, cancellation));
        Assert.Equal(times, room.Statements.Count(IsInsert));
        var before = room.Statements.TakeWhile(s => !s.StartsWith("SELECT EXISTS", StringComparison.Ordinal))
            .Last(s => s.Contains("isolation level", StringComparison.Ordinal));
        Assert.Contains("serializable", before, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_statement_that_is_its_own_commit_is_not_repeated()
    {
        await using var room = Room();
        room.Once("UPDATE orders SET paid = 1", Answer.HangUp);
        await using var shop = new Shop(room.Source);
        _ = await Assert.ThrowsAsync<CommitUnknownException>(() => shop.Database.ExecuteSqlRawAsync("UPDATE orders SET paid = 1"));
        Assert.Equal(1, room.Statements.Count(s => s.StartsWith("UPDATE", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_query_is_repeated()
    {
        await using var room = Room(1);
        var left = 1;
        var answers = room[0].Answers!;
        room[0].Answers = s => s.StartsWith("SELECT", StringComparison.Ordinal) && Interlocked.Exchange(ref left, 0) == 1
            ? Answer.HangUp
            : answers(s);
        await using var shop = new Shop(room.Source);
        Assert.True(await shop.Orders.AnyAsync(o => o.Id == 1));
    }

    [Fact]
    public async Task A_context_leaves_a_node_that_does_not_answer()
    {
        await using var room = new ClientRoom(nodes: 2, "Allow User Variables=True;Connection Timeout=3");
        room[0].Silent = true;
        room[1].Answers = AnswersWith(1);
        await using var shop = new Shop(room.Source);
        Assert.True(await shop.Orders.AnyAsync(o => o.Id == 1));
        Assert.Equal(1, room[0].Logins);
    }

    [Fact]
    public async Task Tries_end_with_the_last_error_when_their_time_is_over()
    {
        await using var room = Room();
        room[0].Refusal = Answer.Error(1053, "no writable leader for 2 s");
        await using var shop = new Shop(room.Source, TimeSpan.FromMilliseconds(100));
        var error = await Assert.ThrowsAsync<Microsoft.EntityFrameworkCore.Storage.RetryLimitExceededException>(
            () => shop.Orders.AnyAsync(o => o.Id == 1));
        _ = Assert.IsType<MySqlException>(error.InnerException);
    }

    private static ClientRoom Room(int found = 0)
    {
        var room = new ClientRoom(more: "Allow User Variables=True");
        room[0].Answers = AnswersWith(found);
        return room;
    }

    private static Func<string, Answer?> AnswersWith(int found) => statement =>
        IsInsert(statement) ? Answer.OneRow : statement.StartsWith("SELECT", StringComparison.Ordinal) ? Answer.Number(found) : null;

    private static bool IsInsert(string statement) => statement.Contains("INSERT INTO", StringComparison.Ordinal);

    private static async Task SaveAsync(ClientRoom room)
    {
        await using var shop = new Shop(room.Source);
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
