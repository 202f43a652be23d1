using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>
/// Starts this node's mysqld, adopts one that an earlier agent started, and creates its data. A mysqld survives the agent: it has its own
/// session and no pipe. There is at most one per data directory.
/// </summary>
public static class MysqldProcess
{
    private const int MostStarts = 3;

    /// <summary>
    /// Creates a new data directory with all accounts: built in another directory, marked, and renamed. Remains of a crashed attempt are
    /// removed; data that is not the agent's is never changed. <paramref name="initSql"/> contains passwords: it is in a 0600 file while
    /// mysqld reads it, and in no argument. Throws <see cref="SupervisionException"/>.
    /// </summary>
    public static Task InitialiseAsync(MysqldOptions options, string initSql, CancellationToken cancellation) =>
        new Initialisation(options.Validated()).RunAsync(initSql, cancellation);

    /// <summary>
    /// Starts mysqld and returns when it answers on its socket. Cancelled, it leaves the process running, to be adopted
    /// (crash recovery may take minutes). Throws <see cref="SupervisionException"/> if it cannot start or exits before it answers.
    /// </summary>
    public static async Task<RunningMysqld> StartAsync(MysqldOptions options, CancellationToken cancellation)
    {
        options = options.Validated();
        for (var start = 1; ; start++)
        {
            try
            {
                return await StartOnceAsync(options, cancellation);
            }
            catch (SupervisionException e) when (e.Error == SupervisionError.AdminPortTaken && start < MostStarts)
            {
                // The port was free when it was chosen, and the next start chooses another one.
            }
        }
    }

    private static async Task<RunningMysqld> StartOnceAsync(MysqldOptions options, CancellationToken cancellation)
    {
        CheckBeforeStart(options);
        MysqldErrorLog log;
        RunningMysqld mysqld;
        try
        {
            RunFolder.MakeClean(options);
            _ = Directory.CreateDirectory(Path.GetDirectoryName(options.ErrorLog)!);
            var (configured, timeZone) = NamedTimeZones.MoveToInitFile(options);
            var audit = options.IsAudited ? MysqldSettings.RenderGeneralLog(new GeneralLogFolder(options.RunDirectory).Begin().Path) : "";
            SecretFile.Write(
                options.ConfigFile, MysqldSettings.Render(configured) + audit + AdminPort.Choose() + OwnAccounts.Write(options, timeZone));
            // A killed mysqld leaves these; its process id may have been reused since.
            File.Delete(options.Socket);
            File.Delete(options.Socket + ".lock");
            BinlogPurge.Complete(options.DataDirectory);
            log = MysqldErrorLog.FromNow(options.ErrorLog);
            mysqld = Launch(options, [$"--defaults-file={options.ConfigFile}", DataDirectoryArgument(options)], log, isPrivate: false);
            WriteRecord(options, mysqld);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw StartFailure.FromSystem(e, options);
        }

        await WaitUntilReadyAsync(options, mysqld, log, cancellation);
        return mysqld;
    }

    /// <summary>
    /// The work of the server that has the data open, before it has clients. A private one may come first, for a replay or an upgrade.
    /// Null: there is none.
    /// </summary>
    public static JobProgress? ProgressOfStart(MysqldOptions options)
    {
        options = options.Validated();
        var pid = LinuxProcess.All().FirstOrDefault(process => UsesData(options, process));
        return pid == 0 ? null : ProcessUsage.WorkOf(pid).AsJob(IsOurs(options, pid) ? "starting mysqld" : "preparing its data");
    }

    /// <summary>
    /// Returns the running mysqld of these options, or null. It must match the record (process id, start time and boot) and have our data
    /// directory in its arguments. If the record is lost, any process started with our my.cnf and data directory is ours.
    /// </summary>
    public static RunningMysqld? TryAdopt(MysqldOptions options)
    {
        options = options.Validated();
        var log = new MysqldErrorLog(options.ErrorLog, 0);
        if (ReadRecord(options) is { } record
            && record.BootId == BootClock.BootId
            && LinuxProcess.StartTime(record.Pid) == record.StartTime
            && IsOurs(options, record.Pid)
            && RunningMysqld.Open(record.Pid, child: false, log) is { } known
            && known.StartTime == record.StartTime)
        {
            return known;
        }

        // The agent may have died between starting mysqld and writing the record.
        var found = LinuxProcess.All().FirstOrDefault(pid => IsOurs(options, pid) && LinuxProcess.StartTime(pid) is not null);
        var held = found == 0 ? null : RunningMysqld.Open(found, child: false, log);
        if (held is not null)
        {
            WriteRecord(options, held);
        }

        return held;
    }

    /// <summary>Waits until the server, started or adopted, answers on its socket. Throws if the process exits first.</summary>
    public static Task WaitUntilReadyAsync(MysqldOptions options, RunningMysqld mysqld, CancellationToken cancellation) =>
        WaitUntilReadyAsync(options.Validated(), mysqld, new MysqldErrorLog(options.ErrorLog, 0), cancellation);

    /// <param name="endsWithUs">The server is killed when this process ends.</param>
    internal static RunningMysqld Launch(
        MysqldOptions options, IReadOnlyList<string> arguments, MysqldErrorLog log, bool isPrivate = true, bool endsWithUs = false)
    {
        var grants = options.Confinement?.GrantsFor(options, isPrivate);
        var variables = options.Variables.AddRange(ServerZone.VariablesFor(options));
        var pid = ChildProcess.Spawn(options.Command, arguments, options.ErrorLog, grants: grants, variables: variables);
        var lifeline = endsWithUs ? Lifeline.To(pid) : null;
        OomScore.Unprotect(pid);
        var mysqld = RunningMysqld.Open(pid, child: true, log)
            ?? throw new SupervisionException(
                SupervisionError.SystemCall, $"The system gave no handle on process {pid}: this agent needs Linux 5.3 or later.");
        if (lifeline is not null)
        {
            _ = mysqld.Exited.ContinueWith(_ => lifeline.Dispose(), TaskScheduler.Default);
        }

        return mysqld;
    }

    internal static string DataDirectoryArgument(MysqldOptions options) => $"--datadir={options.DataDirectory}";

    private static void CheckBeforeStart(MysqldOptions options)
    {
        var state = DataDirectory.Inspect(options.DataDirectory);
        if (state != DataDirectoryState.OurData)
        {
            throw StartFailure.FromState(state, options);
        }

        if (LinuxProcess.All().FirstOrDefault(pid => UsesData(options, pid) && LinuxProcess.StartTime(pid) is not null) is > 0 and var user)
        {
            throw new SupervisionException(
                SupervisionError.DataInUse, $"The data directory '{options.DataDirectory}' is in use by another mysqld, process {user}.");
        }

        var address = IPAddress.Parse(options.Host);
        using var probe = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            probe.Bind(new IPEndPoint(address, options.Port));
        }
        catch (SocketException e)
        {
            throw StartFailure.FromPort(e, options);
        }
    }

    private static bool UsesData(MysqldOptions options, int pid) => LinuxProcess.CommandLine(pid).Contains(DataDirectoryArgument(options));

    private static bool IsOurs(MysqldOptions options, int pid)
    {
        var arguments = LinuxProcess.CommandLine(pid);
        return arguments.Contains(DataDirectoryArgument(options)) && arguments.Contains($"--defaults-file={options.ConfigFile}");
    }

    internal static async Task WaitUntilReadyAsync(MysqldOptions options, RunningMysqld mysqld, MysqldErrorLog log,
        CancellationToken cancellation)
    {
        while (!await AnswersAsync(options.Socket, cancellation))
        {
            // There is no event for "the socket is there now"; 10 ms is lost at most.
            var pause = Task.Delay(TimeSpan.FromMilliseconds(10), cancellation);
            if (await Task.WhenAny(mysqld.Exited, pause) == mysqld.Exited)
            {
                throw StartFailure.FromExit(await mysqld.Exited, log, options);
            }

            await pause;
        }
    }

    /// <summary>Whether a server greets on the socket: the first packet's number is 0 and its protocol 10.</summary>
    private static async Task<bool> AnswersAsync(string path, CancellationToken cancellation)
    {
        if (!File.Exists(path))
        {
            return false;
        }

        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            timeout.CancelAfter(TimeSpan.FromSeconds(1));
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), timeout.Token);
            var greeting = new byte[5];
            await using var stream = new NetworkStream(socket);
            await stream.ReadExactlyAsync(greeting, timeout.Token);
            return greeting[3] == 0 && greeting[4] == 10;
        }
        catch (Exception e) when (e is IOException or SocketException
            || (e is OperationCanceledException && !cancellation.IsCancellationRequested))
        {
            return false;
        }
    }

    private static void WriteRecord(MysqldOptions options, RunningMysqld mysqld)
    {
        var record = new ProcessRecord(mysqld.Pid, mysqld.StartTime, BootClock.BootId);
        SecretFile.Replace(options.RecordFile, JsonSerializer.Serialize(record, SupervisionJson.Default.ProcessRecord));
    }

    private static ProcessRecord? ReadRecord(MysqldOptions options)
    {
        try
        {
            return File.Exists(options.RecordFile)
                ? JsonSerializer.Deserialize(File.ReadAllText(options.RecordFile), SupervisionJson.Default.ProcessRecord)
                : null;
        }
        catch (JsonException)
        {
            return null; // treated as missing: the search by arguments finds the process
        }
    }

    internal sealed record ProcessRecord(int Pid, long StartTime, string BootId);
}
