using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>
/// Creates a data directory. All work is done in a directory beside it, which is renamed at the end, so the data directory either does not
/// exist or is complete.
/// </summary>
internal sealed class Initialisation(MysqldOptions options)
{
    private readonly string _building = DataDirectory.Building(options.DataDirectory);

    // The owner's certificate is not part of the data, and no clone brings it back.
    private readonly string _certificates = options.DataDirectory + ".certificates";

    private string BuildingArgument => $"--datadir={Path.Combine(_building, "data")}";

    public async Task RunAsync(string initSql, CancellationToken cancellation)
    {
        RequireNoData();
        try
        {
            Prepare();
            await RunMysqldAsync(initSql, cancellation);
            Publish();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw StartFailure.FromSystem(e, options);
        }
    }

    private void RequireNoData()
    {
        var state = DataDirectory.Inspect(options.DataDirectory);
        switch (state)
        {
            case DataDirectoryState.OurData:
                throw new SupervisionException(
                    SupervisionError.ForeignData, $"'{options.DataDirectory}' holds this node's data: it is not initialised again.");
            case DataDirectoryState.ForeignData:
                throw StartFailure.FromState(state, options);
            default:
                return;
        }
    }

    private void Prepare()
    {
        // Both directories can only be left from a crashed attempt: only the agent uses this name and writes the mark. That attempt's
        // mysqld may still run.
        LinuxProcess.EndAllWith(BuildingArgument, LinuxProcess.Kill);
        Remove(_building);
        if (DataDirectory.Inspect(options.DataDirectory) == DataDirectoryState.HalfInitialised)
        {
            DataInUse.RequireNoServer(options.DataDirectory);
            if (Directory.Exists(options.DataDirectory) && ShownCertificate.IsOwners(options))
            {
                MoveCertificates(options.DataDirectory, _certificates);
            }

            Remove(options.DataDirectory);
        }

        SecretFile.CreateDirectory(_building);
        RunFolder.MakeClean(options);
        _ = Directory.CreateDirectory(Path.GetDirectoryName(options.ErrorLog)!);
    }

    private async Task RunMysqldAsync(string initSql, CancellationToken cancellation)
    {
        var sql = Path.Combine(_building, "init.sql");
        var config = Path.Combine(_building, "my.cnf");
        var log = MysqldErrorLog.FromNow(options.ErrorLog);
        SecretFile.Write(sql, initSql);
        SecretFile.Write(config, MysqldSettings.RenderForInitialisation(options));
        string[] arguments =
            [$"--defaults-file={config}", BuildingArgument, "--initialize-insecure", $"--init-file={sql}"];
        var mysqld = MysqldProcess.Launch(options, arguments, log);
        ExitReport exit;
        try
        {
            exit = await mysqld.Exited.WaitAsync(cancellation);
        }
        catch (OperationCanceledException)
        {
            mysqld.Kill();
            _ = await mysqld.Exited;
            throw;
        }
        finally
        {
            File.Delete(sql);
        }

        // A statement that fails is logged as an error while mysqld continues: an account would be missing.
        if (exit.ExitCode != 0 || log.LastErrors(1).Count > 0)
        {
            var failure = StartFailure.FromExit(exit, log, options);
            var said = string.Join(" | ", log.LastErrors(3).DefaultIfEmpty(failure.Message));
            throw failure.Error == SupervisionError.ExitedDuringStart
                ? new SupervisionException(
                    SupervisionError.InitialisationFailed,
                    $"The data directory could not be created: {Quoted.Of(said)}")
                : failure;
        }
    }

    private void Publish()
    {
        var data = Path.Combine(_building, "data");
        if (Directory.Exists(_certificates))
        {
            MoveCertificates(_certificates, data);
            Remove(_certificates);
        }

        DataDirectory.MarkComplete(data, options.Cluster, options.Node);
        if (Directory.Exists(options.DataDirectory))
        {
            Directory.Delete(options.DataDirectory); // Inspect found it empty, and this call fails otherwise
        }

        Directory.Move(data, options.DataDirectory);
        DurableDirectory.Sync(Path.GetDirectoryName(options.DataDirectory)!);
        Remove(_building);
    }

    private static void Remove(string directory)
    {
        if (Directory.Exists(directory))
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    private static void MoveCertificates(string from, string to)
    {
        SecretFile.CreateDirectory(to);
        foreach (var file in Directory.GetFiles(from, "*.pem"))
        {
            File.Move(file, Path.Combine(to, Path.GetFileName(file)), overwrite: true);
        }
    }
}
