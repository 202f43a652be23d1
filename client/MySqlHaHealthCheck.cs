using System.Data.Common;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using MySqlConnector;

namespace MySqlHa.Client;

/// <summary>Healthy: the leader can be written to. Degraded: reading works. Unhealthy: neither.</summary>
internal sealed class MySqlHaHealthCheck(MySqlHaDataSource leader, MySqlHaDataSource followers) : IHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var noWrites = await ProbeAsync(leader, writes: true, cancellationToken).ConfigureAwait(false);
        if (noWrites is null)
        {
            return HealthCheckResult.Healthy("The leader answers.");
        }

        var noReads = await ProbeAsync(followers, writes: false, cancellationToken).ConfigureAwait(false);
        return noReads is null
            ? HealthCheckResult.Degraded($"Only reading is possible. No leader: {noWrites}")
            : new HealthCheckResult(context.Registration.FailureStatus, $"No leader: {noWrites} No follower: {noReads}");
    }

    /// <summary>Returns the reason for a failed check, or null on success.</summary>
    private static async Task<string?> ProbeAsync(MySqlHaDataSource source, bool writes, CancellationToken cancellationToken)
    {
        try
        {
            // No retries: a health check reports the current state.
            var connection = source.CreateConnection();
            await using var closing = connection.ConfigureAwait(false);
            await connection.OpenAsync(cancellationToken).ConfigureAwait(false);
            using var command = new MySqlCommand("SELECT @@GLOBAL.super_read_only", connection);
            var readOnly = Convert.ToBoolean(await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false), null);
            return writes && readOnly ? $"the server at {connection.DataSource} is read-only." : null;
        }
        catch (Exception e) when (e is DbException or IOException or InvalidOperationException)
        {
            return e.Message;
        }
    }
}
