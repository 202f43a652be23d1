using System.Data.Common;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using MySqlConnector;
using MySqlHa.Client;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;
using static MySqlHa.Tests.Units.ClientPackage.FakeMysqld;

namespace MySqlHa.Tests.Units.ClientPackage;

/// <summary>The services that <c>AddMySqlHa</c> registers.</summary>
public sealed class ServiceTests
{
    [Fact]
    public async Task Default_services_connect_to_the_leader_and_keyed_services_to_a_follower()
    {
        using var host = Build("Server=10.0.0.11,10.0.0.12;User ID=app;SslMode=Required", options => options.ReadOnlyPort = 16447);
        await using var scope = host.Services.CreateAsyncScope();
        var services = scope.ServiceProvider;
        Assert.Same(services.GetRequiredService<MySqlHaDataSource>(), services.GetRequiredService<DbDataSource>());
        Assert.Equal(6450u, PortOf(services.GetRequiredService<MySqlConnection>()));
        Assert.Equal(6450u, PortOf(services.GetRequiredService<DbConnection>()));
        Assert.Equal(16447u, PortOf(services.GetRequiredKeyedService<MySqlConnection>(MySqlHaDataSource.ReadOnly)));
        Assert.Equal(16447u, PortOf(services.GetRequiredKeyedService<DbConnection>(MySqlHaDataSource.ReadOnly)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Only_a_server_with_a_certificate_of_the_CA_file_gets_the_password(bool isTrusted)
    {
        await using var server = new FalseMember();
        using var folder = new TemporaryDirectory();
        await File.WriteAllTextAsync(folder.File("ca.pem"), (isTrusted ? server.Key : RingKey.Create("cluster")).AuthorityPem);
        await using var source = new MySqlHaDataSource(new MySqlHaOptions
        {
            ConnectionString = $"Server={FalseMember.Host};Port={server.Port};User ID=app;Password=x;SSL CA={folder.File("ca.pem")}",
            RetryTimeout = TimeSpan.Zero,
        });
        Assert.Equal(isTrusted, await server.GetsLoginAsync(
            () => Assert.ThrowsAnyAsync<DbException>(async () => await source.OpenConnectionAsync())));
    }

    [Fact]
    public async Task Invalid_options_prevent_startup_and_are_all_reported()
    {
        using var host = Build("Server=db;Connection Timeout=1;SSL CA=/no/such.pem", options =>
        {
            options.ReadOnlyPort = 0;
            options.RetryTimeout = TimeSpan.FromSeconds(-1);
        });
        var refusal = await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync());
        Assert.Equal(
            [
                "ReadOnlyPort is 0; use a port from 1 to 65535.",
                "RetryTimeout is -00:00:01; use a time from 0 to 24 hours.",
                "Connection Timeout is 1; use 3 seconds or more, because a connection may have to wait for the next leader.",
                "SSL CA is '/no/such.pem', which does not exist; write the cluster's certificate with 'mysqlha dsn --write-ca FILE'.",
            ],
            refusal.Failures);
    }

    [Theory]
    [InlineData(null, "ConnectionString is empty; list the nodes, as in 'Server=10.0.0.11,10.0.0.12,10.0.0.13;User ID=app;…'.")]
    [InlineData("User ID=app", "ConnectionString has no Server; list the nodes, as in 'Server=10.0.0.11,10.0.0.12,10.0.0.13'.")]
    [InlineData(
        "Server=db",
        "ConnectionString has no SSL CA to verify the servers; add the file of 'mysqlha dsn --write-ca FILE', or an SSL Mode.")]
    [InlineData("Server=db;Prot=6446", "ConnectionString cannot be read: Option 'prot' not supported.")]
    [InlineData("Server=db;Port=many", "ConnectionString cannot be read: Invalid value 'many' for 'Port' connection string option.")]
    public void An_unusable_connection_string_is_refused(string? text, string expected)
    {
        using var host = Build(text);
        var refusal = Assert.Throws<OptionsValidationException>(host.Services.GetRequiredService<MySqlHaDataSource>);
        Assert.Equal([expected], refusal.Failures);
    }

    [Fact]
    public async Task The_health_check_distinguishes_leader_only_followers_and_no_node()
    {
        await using var leader = new FakeMysqld { Answers = s => Respond(s, 0) };
        await using var follower = new FakeMysqld { Answers = s => Respond(s, 1) };
        using var host = Build(
            $"Server=127.0.0.1;Port={leader.Port};User ID=app;SSL Mode=None", options => options.ReadOnlyPort = follower.Port);
        var health = host.Services.GetRequiredService<HealthCheckService>();

        Assert.Equal((HealthStatus.Healthy, "The leader answers."), await CheckAsync());

        leader.Answers = s => Respond(s, 1);
        var (status, reason) = await CheckAsync();
        Assert.Equal(HealthStatus.Degraded, status);
        Assert.Matches("^Only reading is possible. No leader: .* is read-only", reason);

        // Connections that are open end with the next statement, and new ones are refused.
        (leader.Refusal, follower.Refusal) = (Answer.Error(1053, "no writable leader for 2 s"), Answer.Error(1053, "no node to read from"));
        (leader.Answers, follower.Answers) = (_ => Answer.HangUp, _ => Answer.HangUp);
        (status, reason) = await CheckAsync();
        Assert.Equal(HealthStatus.Unhealthy, status);
        Assert.Equal("No leader: no writable leader for 2 s No follower: no node to read from", reason);

        static Answer? Respond(string statement, int value) =>
            statement.StartsWith("SELECT", StringComparison.Ordinal) ? Answer.Number(value) : null;

        async Task<(HealthStatus, string?)> CheckAsync()
        {
            var entry = (await health.CheckHealthAsync()).Entries["mysqlha"];
            return (entry.Status, entry.Description);
        }
    }

    private static IHost Build(string? connectionString, Action<MySqlHaOptions>? configure = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        _ = builder.Services.AddMySqlHa(connectionString, configure);
        return builder.Build();
    }

    private static uint PortOf(DbConnection connection) => new MySqlConnectionStringBuilder(connection.ConnectionString).Port;
}
