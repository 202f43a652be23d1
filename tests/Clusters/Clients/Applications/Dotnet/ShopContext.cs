using Microsoft.EntityFrameworkCore;

namespace Orders;

internal sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    public DbSet<Item> Items => Set<Item>();

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        _ = modelBuilder.Entity<Order>().ToTable("orders").HasKey(o => new { o.Shop, o.Number });
        _ = modelBuilder.Entity<Item>().ToTable("items").HasKey(i => new { i.Shop, i.Number });
    }
}

internal sealed class Order
{
    public required string Shop { get; init; }

    public required long Number { get; init; }
}

internal sealed class Item
{
    public required string Shop { get; init; }

    public required long Number { get; init; }

    public required string What { get; init; }

    public string? Note { get; init; }
}
