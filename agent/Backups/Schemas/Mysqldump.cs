using System.Diagnostics;
using MySqlHa.Importing;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;

namespace MySqlHa.Backups;

/// <summary>MySQL's own dump program, which reads every kind of table.</summary>
public sealed class Mysqldump(string program)
{
    private static readonly string[] Options =
    [
        "--default-character-set=utf8mb4", "--max-allowed-packet=1G", "--single-transaction", "--set-gtid-purged=OFF", "--no-tablespaces",
        "--hex-blob", "--skip-triggers",
    ];

    /// <summary>Finds it beside the server program, or in PATH. Throws <see cref="RestoreRefusedException"/> if it is missing.</summary>
    public static async Task<Mysqldump> FindAsync(string mysqld, CancellationToken cancellation)
    {
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':', StringSplitOptions.RemoveEmptyEntries)
            .Prepend(Path.GetDirectoryName(Path.GetFullPath(mysqld))!);
        foreach (var path in folders.Select(folder => Path.Combine(folder, "mysqldump")).Where(File.Exists))
        {
            if (await IsFromMysqlAsync(path, cancellation))
            {
                return new Mysqldump(path);
            }
        }

        throw new RestoreRefusedException(
            $"MySQL's mysqldump was not found beside '{mysqld}' or in PATH; on Debian and Ubuntu, install the package mysql-client-core");
    }

    /// <summary>Dumps from a local server, and imports into a schema of another. Throws <see cref="RestoreFailedException"/>.</summary>
    /// <param name="what">The arguments of mysqldump.</param>
    /// <param name="report">Called with the number of bytes that were copied so far.</param>
    public async Task CopyAsync(
        ServerAccess from, string[] what, ServerAccess to, string schema, Action<long> report, CancellationToken cancellation)
    {
        var secrets = Directory.CreateTempSubdirectory("mysqlha-"); // only this user may read it
        try
        {
            // A long socket path uses a file descriptor of this process, which child processes must address by pid.
            var socket = from.Socket.Replace("/proc/self/", $"/proc/{Environment.ProcessId}/", StringComparison.Ordinal);
            var file = Path.Combine(secrets.FullName, "restored.cnf");
            SecretFile.Write(
                file, $"[client]\nsocket={Sql.Quoted(socket)}\nuser={Sql.Quoted(from.User)}\npassword={Sql.Quoted(from.Password)}\n");
            using var dump = Process.Start(new ProcessStartInfo(program, [$"--defaults-file={file}", .. Options, .. what])
            {
                RedirectStandardOutput = true, RedirectStandardError = true,
            })!;
            using var source = DumpSource.OfPipe("mysqldump", dump.StandardOutput.BaseStream);
            var import = new DumpImport(source, schema, _ => Task.FromResult<ServerAccess?>(to))
            {
                Progress = report, MayBeEmpty = true, Patience = LeaderSession.ShortPatience,
            };
            await LoadAsync(dump, import, cancellation);
        }
        finally
        {
            secrets.Delete(recursive: true);
        }
    }

    private static async Task LoadAsync(Process dump, DumpImport import, CancellationToken cancellation)
    {
        var errors = dump.StandardError.ReadToEndAsync(CancellationToken.None);
        string? failure;
        try
        {
            await import.LoadAsync(mayOverwrite: true, cancellation);
            await dump.WaitForExitAsync(cancellation);
            failure = dump.ExitCode == 0 ? null : $"mysqldump exited with {dump.ExitCode}";
        }
        catch (ImportException e)
        {
            failure = e.Text;
        }
        finally
        {
            dump.Kill();
        }

        if (failure is not null)
        {
            var said = (await errors).Trim().Split('\n')[^1];
            throw new RestoreFailedException(said.Length > 0 ? $"{failure}. mysqldump said {Quoted.Of(said)}" : failure);
        }
    }

    /// <summary>Whether the program is MySQL's. Debian's mysqldump is that of MariaDB, and MySQL refuses some of its output.</summary>
    private static async Task<bool> IsFromMysqlAsync(string path, CancellationToken cancellation)
    {
        try
        {
            _ = await MysqldBinary.InspectAsync(path, cancellation);
            return true;
        }
        catch (SupervisionException)
        {
            return false;
        }
    }
}
