using System.Collections.Immutable;
using System.ComponentModel;
using System.Diagnostics;
using System.Text.RegularExpressions;
using MySqlHa.Linux;

namespace MySqlHa.Supervision;

/// <summary>Asks the server program whether it would start with some settings: no server runs for it, and no data is touched.</summary>
public static partial class SettingsCheck
{
    private const string UnknownVariable = "MY-000067";

    // Messages that only announce that mysqld exits.
    private static readonly string[] Endings = ["MY-010119", "MY-010746"];

    // Messages that report an adjusted value.
    private static readonly string[] Adjustments = ["MY-000076", "MY-000079", "MY-000080", "MY-000081"];

    /// <summary>
    /// Returns one sentence for each problem that mysqld finds. A value that mysqld would adjust or reinterpret counts as a problem.
    /// Throws <see cref="SupervisionException"/> if the program cannot be run.
    /// </summary>
    public static async Task<ImmutableArray<string>> RunAsync(
        MysqldOptions options, IReadOnlyDictionary<string, string> settings, CancellationToken cancellation)
    {
        MysqldSettings.Check(settings);
        var file = Path.Combine(options.RunDirectory, $"check-{Guid.NewGuid():N}.cnf");
        try
        {
            RunFolder.Make(options);
            SecretFile.Write(file, MysqldSettings.RenderAlone(options, settings));
            string[] user = Environment.UserName == "root" ? ["--user=root"] : [];
            var run = await Process.RunAndCaptureTextAsync(
                options.Command, [$"--defaults-file={file}", "--validate-config", .. user], cancellation);
            return Parse(run.ExitStatus.ExitCode, run.StandardOutput + run.StandardError, settings.Keys);
        }
        catch (Exception e) when (e is Win32Exception or IOException or UnauthorizedAccessException)
        {
            throw new SupervisionException(
                SupervisionError.WrongBinary, $"'{options.Command} --validate-config' cannot be run: {e.Message}", e);
        }
        finally
        {
            File.Delete(file);
        }
    }

    /// <summary>Parses mysqld's output. Separate from running it, so that tests can pass any text.</summary>
    internal static ImmutableArray<string> Parse(int exitCode, string output, IEnumerable<string> names)
    {
        var found = (from line in Line().Matches(output)
                     let code = line.Groups["code"].Value
                     where line.Groups["level"].Value == "ERROR" ? !Endings.Contains(code) : Adjustments.Contains(code)
                     select (code, Text: Program().Replace(line.Groups["text"].Value.Trim(), "").TrimEnd('.'))).Distinct().ToList();
        // After a bad value, mysqld also reports the variable as unknown.
        var causes = found.Any(f => f.code != UnknownVariable) ? found.Where(f => f.code != UnknownVariable) : found;
        return exitCode != 0 && found.Count == 0
            ? [$"mysqld --validate-config ended with {exitCode}: {LastLine(output)}"]
            : [.. causes.Select(c => names.FirstOrDefault(n => Names(c.Text, n)) is { } name ? $"{name}: {c.Text}" : c.Text).Distinct()];
    }

    private static bool Names(string text, string name) =>
        text.Contains(name, StringComparison.OrdinalIgnoreCase)
        || text.Contains(name.Replace('_', '-'), StringComparison.OrdinalIgnoreCase);

    private static string LastLine(string output) =>
        output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).LastOrDefault() ?? "no output";

    [GeneratedRegex(@"\[(?<level>ERROR|Warning)\] \[(?<code>MY-[0-9]+)\] \[[^\]]*\] (?<text>[^\n]*)")]
    private static partial Regex Line();

    [GeneratedRegex(@"^(?:\S*/\S*|/[^:]*): ")] // folders may have spaces in their names
    private static partial Regex Program();
}
