using MySqlConnector;

namespace Orders;

/// <summary>Uses MySqlConnector and its pool.</summary>
internal sealed class DriverShop(string connections) : IShop
{
    private const string Name = "dotnet";

    public async Task TakeOrderAsync(long number)
    {
        await using var connection = new MySqlConnection(connections);
        await connection.OpenAsync();
        await using var transaction = await connection.BeginTransactionAsync();
        await DoAsync("INSERT IGNORE INTO orders (shop, number) VALUES (@shop, @number)");
        await DoAsync("INSERT IGNORE INTO items (shop, number, what) VALUES (@shop, @number, 'tea')");
        await transaction.CommitAsync();

        async Task DoAsync(string sql)
        {
            await using var command = new MySqlCommand(sql, connection, transaction);
            _ = command.Parameters.AddWithValue("@shop", Name);
            _ = command.Parameters.AddWithValue("@number", number);
            _ = await command.ExecuteNonQueryAsync();
        }
    }
}
