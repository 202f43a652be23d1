using MySqlHa.ApiClient;

namespace MySqlHa.Sandbox;

/// <summary>The backups of another sandbox, with which a new one begins.</summary>
/// <param name="Folder">Absolute path.</param>
/// <param name="To">As in 'mysqlha restore --to'; null: latest.</param>
/// <param name="Zone">As in 'mysqlha restore --time-zone'.</param>
/// <param name="PreparedXa">As in 'mysqlha restore --prepared-xa'.</param>
internal sealed record RestoreFrom(string Folder, string? To, string? Zone = null, string? PreparedXa = null)
{
    /// <summary>Runs 'mysqlha restore', which shows its progress. Throws <see cref="SandboxException"/> if it fails.</summary>
    public async Task RunAsync(SandboxPlace place, TextWriter output, CancellationToken cancellation)
    {
        string[] words =
        [
            "restore", "--backups", Folder, "--key", place.BackupKeyFile, "--data", Path.Combine(place.Nodes[0].DataDirectory, "mysql"),
            "--mysqld", place.Settings!.Mysqld, "--to", To ?? "latest", .. Zone is null ? [] : new[] { "--time-zone", Zone },
            .. PreparedXa is null ? [] : new[] { "--prepared-xa", PreparedXa },
        ];
        var code = await OwnCommand.RunAsync(words, output, cancellation);
        if (code != 0)
        {
            throw new SandboxException(
                ExitCodes.Error, $"nothing was restored from {Folder}, so there is no new sandbox at {place.BaseIp}");
        }
    }
}
