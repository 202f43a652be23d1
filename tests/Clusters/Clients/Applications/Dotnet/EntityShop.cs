using Microsoft.EntityFrameworkCore;

namespace Orders;

/// <summary>Uses EF Core, which retries a transaction after checking whether the first attempt was committed.</summary>
internal sealed class EntityShop : IShop
{
    private const string Name = "efcore";

    private readonly DbContextOptions<ShopContext> _options;

    private EntityShop(DbContextOptions<ShopContext> options) => _options = options;

    public static async Task<EntityShop> MigratedAsync(string connections)
    {
        var version = await ServerVersion.AutoDetectAsync(connections);
        var options = new DbContextOptionsBuilder<ShopContext>()
            .UseMySql(connections, version, mysql => mysql.EnableRetryOnFailure()).Options;
        await using var shop = new ShopContext(options);
        await shop.Database.MigrateAsync();
        return new EntityShop(options);
    }

    public async Task TakeOrderAsync(long number)
    {
        await using var shop = new ShopContext(_options);
        _ = shop.Orders.Add(new Order { Shop = Name, Number = number });
        _ = shop.Items.Add(new Item { Shop = Name, Number = number, What = "tea", Note = "by EF Core" });
        await shop.Database.CreateExecutionStrategy().ExecuteInTransactionAsync(
            async cancellation => await shop.SaveChangesAsync(acceptAllChangesOnSuccess: false, cancellation),
            cancellation => shop.Orders.AsNoTracking().AnyAsync(o => o.Shop == Name && o.Number == number, cancellation));
    }
}
