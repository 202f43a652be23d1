using System.Globalization;
using MySqlConnector;
using Orders;

// Takes orders as a web shop would, by the driver alone or by EF Core, and prints the number of each that is committed.
static string Of(string variable) => Environment.GetEnvironmentVariable(variable)
    ?? throw new InvalidOperationException($"{variable} is not set");

var connections = new MySqlConnectionStringBuilder
{
    Server = Of("DB_HOSTS"),
    Port = uint.Parse(Of("DB_PORT"), CultureInfo.InvariantCulture),
    LoadBalance = MySqlLoadBalance.FailOver,
    UserID = Of("DB_USER"),
    Password = Of("DB_PASSWORD"),
    Database = Of("DB_NAME"),
    SslMode = MySqlSslMode.Required,
}.ConnectionString;

if (args is ["attempts"])
{
    await PooledAttempts.RunAsync(new MySqlConnectionStringBuilder(connections));
    return;
}

// Unwraps the driver's exception from those of EF Core. A lost connection sometimes raises an IOException, or an InvalidOperationException
// if a transaction is about to commit.
static Exception? FindDriverError(Exception? e) =>
    e is null or MySqlException or IOException or InvalidOperationException { Source: "MySqlConnector" } ? e
        : FindDriverError(e.InnerException);

IShop shop = args switch
{
    ["driver"] => new DriverShop(connections),
    ["efcore"] => await EntityShop.MigratedAsync(connections),
    _ => throw new ArgumentException("pass driver, efcore or attempts"),
};
for (var number = 1L; ;)
{
    try
    {
        await shop.TakeOrderAsync(number);
        Console.WriteLine(number++);
    }
    catch (Exception e) when (FindDriverError(e) is { } error)
    {
        var code = error is MySqlException { Number: > 0 } known ? $"{known.Number}" : error.GetType().Name;
        await Console.Error.WriteLineAsync($"error {code} {error.Message}");
        await Task.Delay(100);
    }
}
