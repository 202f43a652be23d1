using System.Diagnostics;
using System.Text;
using MySqlHa.Supervision;

namespace MySqlHa.Backups;

/// <summary>MySQL's own client programs, which read and write every kind of table.</summary>
/// <param name="Client">The program 'mysql'.</param>
/// <param name="Dump">The program 'mysqldump'.</param>
public sealed record MysqlPrograms(string Client, string Dump)
{
    private static readonly string[] CommonOptions = ["--default-character-set=utf8mb4", "--max-allowed-packet=1G"];

    /// <summary>
    /// Finds the programs beside the server program, or in PATH. Throws <see cref="RestoreRefusedException"/> if MySQL's are missing.
    /// </summary>
    public static async Task<MysqlPrograms> FindAsync(string mysqld, CancellationToken cancellation) =>
        new(await FindAsync("mysql", mysqld, cancellation), await FindAsync("mysqldump", mysqld, cancellation));

    /// <summary>Writes an option file, so that no password is in an argument.</summary>
    /// <param name="path">The file to write. Only this user can read it.</param>
    /// <param name="options">The options of the group [client].</param>
    public static void WriteOptions(string path, params (string Name, string Value)[] options) => SecretFile.Write(
        path, string.Concat(options.Select(o => $"{o.Name}=\"{Escaped(o.Value)}\"\n").Prepend("[client]\n")));

    /// <summary>
    /// Runs SQL, and returns the rows of the result, divided into columns. Throws <see cref="RestoreFailedException"/> with MySQL's
    /// message.
    /// </summary>
    /// <param name="options">An option file from <see cref="WriteOptions"/>.</param>
    /// <param name="sql">It should return text in hex, because the program escapes tabs and line breaks in its own way.</param>
    /// <param name="cancellation">Ends the program.</param>
    public async Task<IReadOnlyList<string[]>> AskAsync(string options, string sql, CancellationToken cancellation)
    {
        using var run = new Run(Client, options, ["--batch", "--skip-column-names"]);
        await run.WriteAsync(sql, cancellation);
        var answer = await run.Process.StandardOutput.ReadToEndAsync(cancellation);
        await run.EndAsync(cancellation);
        return [.. answer.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split('\t'))];
    }

    /// <summary>
    /// Dumps data from one server, and loads it into another. Throws <see cref="RestoreFailedException"/> with MySQL's message.
    /// </summary>
    /// <param name="from">The option file for the server to read.</param>
    /// <param name="what">The arguments of mysqldump.</param>
    /// <param name="to">The option file for the server to write.</param>
    /// <param name="schema">The schema to load into.</param>
    /// <param name="report">Called with the number of bytes that were copied so far.</param>
    /// <param name="cancellation">Ends both programs.</param>
    public async Task CopyAsync(
        string from, IEnumerable<string> what, string to, string schema, Action<long> report, CancellationToken cancellation)
    {
        using var dump = new Run(Dump, from, what);
        using var load = new Run(Client, to, ["--binary-mode", $"--database={schema}"]);
        dump.Process.StandardInput.Close();
        try
        {
            await DumpFilter.CopyAsync(dump.Process.StandardOutput.BaseStream, load.Process.StandardInput.BaseStream, report, cancellation);
            load.Process.StandardInput.Close();
        }
        catch (IOException)
        {
            // The program that loads has ended. Its error message says why.
            await load.EndAsync(cancellation);
            throw;
        }

        await dump.EndAsync(cancellation);
        await load.EndAsync(cancellation);
    }

    private static string Escaped(string value) =>
        value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal);

    private static async Task<string> FindAsync(string name, string mysqld, CancellationToken cancellation)
    {
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':', StringSplitOptions.RemoveEmptyEntries)
            .Prepend(Path.GetDirectoryName(Path.GetFullPath(mysqld))!);
        foreach (var path in folders.Select(folder => Path.Combine(folder, name)).Where(File.Exists))
        {
            if (await IsFromMysqlAsync(path, cancellation))
            {
                return path;
            }
        }

        throw new RestoreRefusedException(
            $"MySQL's {name} was not found beside '{mysqld}' or in PATH; on Debian and Ubuntu, install the package mysql-client-core");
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

    /// <summary>One run of a program. If it still runs when this is disposed, it is killed.</summary>
    private sealed class Run : IDisposable
    {
        private readonly string _name;
        private readonly Task<string> _errors;

        public Run(string program, string options, IEnumerable<string> arguments)
        {
            var start = new ProcessStartInfo(program)
            {
                RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true,
                StandardInputEncoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false), StandardOutputEncoding = Encoding.UTF8,
            };
            foreach (var argument in (IEnumerable<string>)[$"--defaults-file={options}", .. CommonOptions, .. arguments])
            {
                start.ArgumentList.Add(argument);
            }

            (_name, Process) = (Path.GetFileName(program), Process.Start(start)!);
            _errors = Process.StandardError.ReadToEndAsync();
        }

        public Process Process { get; }

        public async Task WriteAsync(string text, CancellationToken cancellation)
        {
            try
            {
                await Process.StandardInput.WriteAsync(text.AsMemory(), cancellation);
                Process.StandardInput.Close();
            }
            catch (IOException)
            {
                // The program has ended. Its error message says why.
            }
        }

        public async Task EndAsync(CancellationToken cancellation)
        {
            await Process.WaitForExitAsync(cancellation);
            var errors = (await _errors).Trim();
            if (Process.ExitCode != 0)
            {
                throw new RestoreFailedException($"{_name} exited with {Process.ExitCode}: {Model.Quoted.Of(errors.Split('\n')[^1])}");
            }
        }

        public void Dispose()
        {
            if (!Process.HasExited)
            {
                Process.Kill();
            }

            Process.Dispose();
        }
    }
}
