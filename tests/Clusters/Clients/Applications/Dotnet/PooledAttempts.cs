using MySqlConnector;

namespace Orders;

/// <summary>MySqlConnector with its pool, without retries. Attempts.cs describes the output.</summary>
internal static class PooledAttempts
{
    public static async Task RunAsync(MySqlConnectionStringBuilder settings)
    {
        if (Environment.GetEnvironmentVariable("DB_SOCKET") is not null)
        {
            (settings.SslMode, settings.AllowPublicKeyRetrieval) = (MySqlSslMode.None, true);
        }

        for (var number = 1; !File.Exists("stop"); number++)
        {
            try
            {
                await using var connection = new MySqlConnection(settings.ConnectionString);
                await connection.OpenAsync();
                await using var transaction = number % 2 == 1 ? await connection.BeginTransactionAsync() : null;
                await using var insert = new MySqlCommand(
                    "INSERT INTO attempts (program, number) VALUES ('dotnet', @number)", connection, transaction);
                _ = insert.Parameters.AddWithValue("@number", number);
                _ = await insert.ExecuteNonQueryAsync();
                await (transaction?.CommitAsync() ?? Task.CompletedTask);
                Console.WriteLine($"ok {connection.ServerThread}");
            }
            catch (MySqlException e)
            {
                Console.WriteLine($"{e.Number} {e.Message}");
            }

            await Task.Delay(50);
        }
    }
}
