using Microsoft.AspNetCore.Builder;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using MySqlConnector;
using MySqlHa.Client;

namespace MySqlHa.Tests.Clusters.Applications;

/// <summary>The program of client/README.md, word for word.</summary>
internal static class WebShop
{
    public static WebApplication Build(string[] args)
    {
        var builder = WebApplication.CreateBuilder(args);
        builder.Services.AddMySqlHa(builder.Configuration.GetConnectionString("Shop"));
        builder.Services.AddDbContext<Shop>((services, options) => options
            .UseMySql(services.GetRequiredService<MySqlHaDataSource>(), new MySqlServerVersion(new Version(8, 4)))
            .EnableMySqlHaRetries());

        var app = builder.Build();
        app.MapHealthChecks("/health");

        // With MySqlConnector
        app.MapPost("/orders/{id}", (long id, MySqlHaDataSource database, CancellationToken cancellation) =>
            database.ExecuteInTransactionAsync(
                async (connection, transaction, token) =>
                {
                    using var insert = new MySqlCommand("INSERT INTO orders (id) VALUES (@id)", connection, transaction);
                    insert.Parameters.AddWithValue("@id", id);
                    await insert.ExecuteNonQueryAsync(token);
                },
                wasCommitted: async (connection, transaction, token) =>
                {
                    using var look = new MySqlCommand("SELECT COUNT(*) FROM orders WHERE id = @id", connection, transaction);
                    look.Parameters.AddWithValue("@id", id);
                    return (long)(await look.ExecuteScalarAsync(token))! == 1;
                },
                cancellationToken: cancellation));

        // With EF Core
        app.MapPut("/orders/{id}", async (long id, Shop shop, CancellationToken cancellation) =>
        {
            shop.Orders.Add(new Order { Id = id });
            await shop.Database.CreateExecutionStrategy().ExecuteInTransactionAsync(
                token => shop.SaveChangesAsync(acceptAllChangesOnSuccess: false, token),
                verifySucceeded: token => shop.Orders.AsNoTracking().AnyAsync(order => order.Id == id, token),
                cancellation);
        });
        return app;
    }
}

internal sealed class Shop(DbContextOptions<Shop> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.Entity<Order>().ToTable("orders").Property(order => order.Id).HasColumnName("id").ValueGeneratedNever();
}

internal sealed class Order
{
    public long Id { get; set; }
}
