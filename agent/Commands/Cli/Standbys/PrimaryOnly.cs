using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>Stops a command that writes through SQL, because it would wait in vain for a standby's leader to become writable.</summary>
internal static class PrimaryOnly
{
    /// <summary>Throws <see cref="ClientException"/> if the cluster's role keeps clients from writing.</summary>
    public static void Require(ClusterView view, string command)
    {
        if (view.Standby is { ReadOnly: true } standby)
        {
            throw new ClientException(
                ExitCodes.Refused,
                $"refused: '{command}' has to write, but {standby.Summary}; "
                + "run it on the primary [standby]");
        }
    }
}
