using System.Collections.Immutable;
using System.CommandLine;
using System.Diagnostics;
using System.Text.RegularExpressions;
using MySqlHa.ApiClient;
using MySqlHa.Configuration;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha config edit</c>: opens the settings for all nodes in an editor, and applies the edits as one change.</summary>
internal static partial class ConfigEdit
{
    private const string DefaultEditor = "vi";

    public static Command Build() => new Command(
        "edit",
        "Opens the settings in an editor (VISUAL, EDITOR, else vi); "
        + "changed lines are set, deleted lines are unset")
    {
        ClientOptions.Json,
    }.Client(RunAsync);

    private static async Task<int> RunAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var known = await ConfigCommand.FetchAsync(client, cancellation);
        var folder = Directory.CreateTempSubdirectory("mysqlha-config-").FullName;
        var file = Path.Combine(folder, "settings.yaml");
        try
        {
            await File.WriteAllTextAsync(file, TextOf(known), cancellation);
            await EditAsync(file, cancellation);
            var edited = await File.ReadAllTextAsync(file, cancellation);
            var wanted = SettingsFile.ReadValues(edited, file);
            var set = wanted.Where(w => known.Settings.GetValueOrDefault(w.Key) != w.Value)
                .ToImmutableSortedDictionary(w => w.Key, w => w.Value, StringComparer.Ordinal);
            var unset = known.Settings.Keys.Where(k => !wanted.ContainsKey(k))
                .ToImmutableSortedSet(StringComparer.Ordinal);
            if (set.IsEmpty && unset.IsEmpty)
            {
                Directory.Delete(folder, recursive: true);
                var reason = new Reason(RequestCodes.Configuration, "nothing was changed");
                var unchanged = new OperatorAnswer(OperatorOutcome.Done, reason);
                return await OperatorCall.PrintAsync(parse, unchanged);
            }

            var request = new ConfigRequest(0, set, unset, known.Version, DryRun: false);
            var answer = await client.AskAsync(request, cancellation);
            if (answer.Outcome == OperatorOutcome.Done)
            {
                Directory.Delete(folder, recursive: true);
            }
            else
            {
                parse.InvocationConfiguration.Error.WriteLine(Kept(file));
            }

            return await OperatorCall.PrintAsync(parse, answer);
        }
        catch (ConfigurationException e)
        {
            throw new ClientException(ExitCodes.Usage, $"{e.Message}; {Kept(file)}");
        }
    }

    private static string Kept(string file) => $"your edits are saved in {file}";

    private static string? Variable(string name) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;

    private static async Task EditAsync(string file, CancellationToken cancellation)
    {
        var editor = Variable("VISUAL") ?? Variable("EDITOR") ?? DefaultEditor;
        // The variable may contain arguments, so a shell splits it. The file's name is passed separately, and is not split.
        var start = OperatingSystem.IsWindows()
            ? new ProcessStartInfo("cmd.exe", $"/s /c \"{editor} \"{file}\"\"")
            : new ProcessStartInfo("/bin/sh", ["-c", $"{editor} \"$1\"", "sh", file]);
        var process = await Process.RunAsync(start, cancellation);
        cancellation.ThrowIfCancellationRequested();
        if (process.ExitCode != 0)
        {
            throw new ClientException(
                ExitCodes.Error,
                $"the editor '{editor}' exited with {process.ExitCode}: nothing was changed. "
                + "Set VISUAL or EDITOR to use another editor");
        }
    }

    private static string TextOf(ConfigurationView known)
    {
        var example = known.Settings.IsEmpty
            ? "# No settings yet. Write one per line, like\n# max_connections: 500\n"
            : "";
        return $"""
            # Settings of mysqld for all nodes, version {known.Version}.
            # Changed lines are set and deleted lines are unset. An unchanged file has no effect.
            {example}{string.Concat(known.Settings.Select(s => $"{s.Key}: {Quoted(s.Value)}\n"))}
            """.ReplaceLineEndings("\n").TrimEnd('\n') + "\n";
    }

    private static string Quoted(string value)
    {
        var escaped = value
            .Replace("\\", "\\\\", StringComparison.Ordinal)
            .Replace("\"", "\\\"", StringComparison.Ordinal);
        return Plain().IsMatch(value) ? value : $"\"{escaped}\"";
    }

    [GeneratedRegex(@"\A(?!(null|Null|NULL)\z)[A-Za-z0-9][A-Za-z0-9_.,+/-]*\z")]
    private static partial Regex Plain();
}
