using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Fixtures.Backups;
using Xunit;

namespace MySqlHa.Tests.Machines;

/// <summary>A stack on machines, and a bucket that they reach.</summary>
public sealed class BackedUpStack : IAsyncLifetime, IDisposable
{
    private S3Server? _bucket;

    public StackFixture Fixture { get; } = new();

    /// <summary>The text of the backup key, once a stack has made it.</summary>
    internal string Key { get; set; } = "";

    internal string Endpoint => _bucket!.Address.GetLeftPart(UriPartial.Authority);

    /// <summary>The stack's configuration.</summary>
    internal IReadOnlyDictionary<string, string> Backup => new Dictionary<string, string>
    {
        ["backup"] = $$"""
            {"to": "s3://{{S3Server.Bucket}}/mysql", "endpoint": "{{Endpoint}}",
            "credentials": "/etc/mysqlha/bucket"}
            """,
    };

    public ValueTask InitializeAsync() => Fixture.InitializeAsync();

    public async ValueTask DisposeAsync()
    {
        Dispose();
        await Fixture.DisposeAsync();
    }

    public void Dispose() => _bucket?.Dispose();

    /// <summary>
    /// Called by the tests, because they are skipped if machines cannot be created. The bucket's address ends with each stack's network.
    /// </summary>
    internal async Task OpenAsync()
    {
        await new MachineNetwork(Fixture.Place).UpAsync(Fixture.Network);
        if (_bucket is null)
        {
            _bucket = new S3Server(MachineNetwork.Gateway(Fixture.Network));
            await _bucket.InitializeAsync();
        }
    }

    /// <summary>Installs the bucket's credentials on all machines.</summary>
    internal async Task AdmitAsync()
    {
        foreach (var machine in Fixture.Machines)
        {
            var put = await Fixture.SshAsync(machine, BucketAccess.Command, BucketAccess.Credentials);
            Assert.True(put.Good, put.Out + put.Error);
        }
    }
}
