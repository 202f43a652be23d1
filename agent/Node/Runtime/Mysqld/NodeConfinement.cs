using Microsoft.Extensions.Logging;
using MySqlHa.Configuration;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>The <see cref="Confinement"/> of a node's servers, which the systemd unit asks for.</summary>
internal static partial class NodeConfinement
{
    /// <summary>It also has agent.yaml, and keys while they are rotated.</summary>
    private const string ConfigurationFolder = "/etc/mysqlha";

    /// <param name="wanted">The value of <see cref="Confinement.Variable"/>.</param>
    public static Confinement? Choose(string? wanted, AgentOptions options, ILogger logger)
    {
        switch (wanted)
        {
            case null or "" or "no":
                return null;
            case "yes" when Landlock.IsAvailable:
                return Of(options);
            case "yes":
                NotAvailable(logger);
                return null;
            default:
                throw new SupervisionException(SupervisionError.WrongOptions, $"{Confinement.Variable} is '{wanted}': set it to yes or no");
        }
    }

    public static void WarnOfExposed(MysqldOptions options, ILogger logger)
    {
        foreach (var (path, folder) in options.Confinement?.ExposedTo(options) ?? [])
        {
            Exposed(logger, path, folder);
        }
    }

    private static Confinement Of(AgentOptions options)
    {
        var backup = options.Backup;
        string?[] hidden =
        [
            ConfigurationFolder, options.RingKeyPath, options.Api.Tokens, options.Api.Key, options.Hooks?.Directory,
            backup?.Key, backup?.S3.Credentials, backup is { To.IsBucket: false } ? backup.To.Path : null,
            .. options.Webhooks.Select(webhook => webhook.SecretFile),
        ];
        return new Confinement([.. hidden.OfType<string>()]) { Scratch = backup?.Scratch };
    }

    [LoggerMessage(4170, LogLevel.Warning, "mysqld is not confined; use Linux 5.19 or later, with Landlock enabled")]
    private static partial void NotAvailable(ILogger logger);

    [LoggerMessage(4171, LogLevel.Warning, "mysqld can read {Path}, because it needs {Folder}; see docs/operation/confinement.md")]
    private static partial void Exposed(ILogger logger, string path, string folder);
}
