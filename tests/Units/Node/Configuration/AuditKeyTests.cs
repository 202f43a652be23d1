using MySqlHa.Configuration;
using Xunit;

namespace MySqlHa.Tests.Units.Configuration;

public sealed class AuditKeyTests
{
    private const string Backup = "backup: {to: /backups, key: /backup.key}\n";

    [Theory]
    [InlineData("", null)]
    [InlineData("audit: false", null)]
    [InlineData("audit: true\nsettings: {log_output: file}", " 400")]
    [InlineData("audit: {tables: [shop.customers, hr.pay, hr.pay], keep: 90d}", "shop.customers,hr.pay 90")]
    public void One_key_switches_the_audit_on(string yaml, string? expected) =>
        Assert.Equal(expected, Read(Backup + yaml).Audit is { } audit ? $"{string.Join(',', audit.Tables)} {audit.Keep.Days}" : null);

    [Theory]
    [InlineData("audit: true", "needs the key 'backup'")]
    [InlineData(Backup + "audit: [login]", "a mapping with optional keys tables, keep")]
    [InlineData(Backup + "audit: {tables: [customers]}", "like shop.customers")]
    [InlineData(Backup + "audit: {tables: [shop.*]}", "without quotes or wildcards")]
    [InlineData(Backup + "audit: {keep: 1h}", "from 1d to 3660d")]
    [InlineData(Backup + "audit: true\nsettings: {general-log: 'OFF'}", "cannot be combined with the setting general_log")]
    [InlineData(Backup + "audit: true\nsettings: {log_output: TABLE}", "cannot be combined with the setting log_output")]
    public void An_audit_that_could_not_work_is_refused(string yaml, string said) =>
        Assert.Contains(said, Assert.Throws<ConfigurationException>(() => Read(yaml)).Message, StringComparison.Ordinal);

    private static AgentOptions Read(string yaml) => AgentOptionsFile.Read(
        $"listen: 127.0.0.1\ndata: /data\nring-key: /ring.key\n{yaml}\n", "agent.yaml", new Dictionary<string, IReadOnlyList<string>>());
}
