using System.Globalization;
using MySqlConnector;

namespace MySqlHa.Client;

/// <summary>The cluster's address from the options, with this package's defaults and any validation errors.</summary>
internal sealed class ClusterAddress
{
    /// <summary>A new connection waits for the next leader for up to two seconds.</summary>
    private const uint ShortestConnectionTimeout = 3;

    private static readonly TimeSpan LongestRetry = TimeSpan.FromDays(1);

    private readonly List<string> _faults = [];

    public ClusterAddress(MySqlHaOptions options)
    {
        if (options.ReadOnlyPort is < 1 or > 65535)
        {
            Refuse($"ReadOnlyPort is {options.ReadOnlyPort}; use a port from 1 to 65535");
        }

        if (options.RetryTimeout < TimeSpan.Zero || options.RetryTimeout > LongestRetry)
        {
            Refuse($"RetryTimeout is {options.RetryTimeout}; use a time from 0 to {LongestRetry.TotalHours} hours");
        }

        Settings = Parse(options.ConnectionString);
        Nodes = Settings.Server.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
    }

    /// <summary>One sentence per validation error.</summary>
    public IReadOnlyList<string> Faults => _faults;

    public MySqlConnectionStringBuilder Settings { get; }

    public IReadOnlyList<string> Nodes { get; }

    /// <summary>The index of the node that is used first.</summary>
#pragma warning disable CA5394 // nobody gains from guessing it
    public int FirstNode => Settings.LoadBalance == MySqlLoadBalance.FailOver ? 0 : Random.Shared.Next(Nodes.Count);
#pragma warning restore CA5394

    /// <summary>A connection string that tries this node first, then the others if it refuses connections.</summary>
    public string StringFor(int node) => new MySqlConnectionStringBuilder(Settings.ConnectionString)
    {
        Server = string.Join(',', Nodes.Skip(node).Concat(Nodes.Take(node))),
        LoadBalance = MySqlLoadBalance.FailOver,
    }.ConnectionString;

    private MySqlConnectionStringBuilder Parse(string text)
    {
        if (string.IsNullOrWhiteSpace(text))
        {
            Refuse("ConnectionString is empty; list the nodes, as in 'Server=10.0.0.11,10.0.0.12,10.0.0.13;User ID=app;…'");
            return [];
        }

        try
        {
            var settings = new MySqlConnectionStringBuilder(text);
            SetDefault("Port", "6450");
            SetDefault("Load Balance", nameof(MySqlLoadBalance.FailOver));
            SetDefault("Connection Timeout", "5");
            SetDefault("Connection Lifetime", "300");
            Check(settings);
            SetDefault("SSL Mode", nameof(MySqlSslMode.VerifyFull));
            return settings;

            void SetDefault(string option, string value)
            {
                if (!settings.ContainsKey(option))
                {
                    settings[option] = value;
                }
            }
        }
        catch (Exception e) when (e is ArgumentException or FormatException or OverflowException)
        {
            Refuse($"ConnectionString cannot be read: {e.Message.TrimEnd('.')}");
            return [];
        }
    }

    private void Check(MySqlConnectionStringBuilder settings)
    {
        if (settings.Server.Trim(',', ' ').Length == 0)
        {
            Refuse("ConnectionString has no Server; list the nodes, as in 'Server=10.0.0.11,10.0.0.12,10.0.0.13'");
        }
        else if (settings.SslCa.Length == 0 && !settings.ContainsKey("SSL Mode"))
        {
            Refuse("ConnectionString has no SSL CA to verify the servers; add the file of 'mysqlha dsn --write-ca FILE', or an SSL Mode");
        }

        if (settings.ConnectionTimeout < ShortestConnectionTimeout)
        {
            Refuse(string.Create(
                CultureInfo.InvariantCulture,
                $"Connection Timeout is {settings.ConnectionTimeout}; use {ShortestConnectionTimeout} seconds or more, "
                    + $"because a connection may have to wait for the next leader"));
        }

        if (settings.SslCa is { Length: > 0 } authority && !File.Exists(authority))
        {
            Refuse($"SSL CA is '{authority}', which does not exist; write the cluster's certificate with 'mysqlha dsn --write-ca FILE'");
        }
    }

    private void Refuse(string sentence) => _faults.Add($"{sentence}.");
}
