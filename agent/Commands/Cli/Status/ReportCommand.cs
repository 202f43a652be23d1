using System.CommandLine;
using System.Globalization;
using System.IO.Compression;
using System.Text.Json.Nodes;
using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha report</c>: one archive with what somebody needs to help with a cluster.</summary>
internal static class ReportCommand
{
    private static readonly Option<string> Since = new("--since")
    {
        Description = "How far logs and events go back, at most 31d", DefaultValueFactory = _ => "2h", HelpName = "TIME",
    };

    private static readonly Option<string?> Out = new("--out")
    {
        Description = "The archive, which must not exist. Default: mysqlha-report-TIME.zip in this directory", HelpName = "FILE",
    };

    public static Command Build()
    {
        const string Description = "Writes an archive with the state, events, settings and logs of all nodes, for a request for help\n"
            + "It has no secret and no value of a row, but addresses and the names of accounts and tables. Logs need an admin's token.";
        var command = new Command("report", Description) { Since, Out, ClientOptions.Json };
        command.Validators.Add(result =>
        {
            if (result.GetResult(Since)?.Tokens is [{ Value: var since }] && !DurationText.TryParse(since, out _))
            {
                result.AddError($"{Since.Name} '{PlainText.OneLine(since)}' is no duration of at most 31d: pass one like 2h or 3d");
            }
        });
        return command.Client(RunAsync);
    }

    private static async Task<int> RunAsync(ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var now = DateTimeOffset.UtcNow;
        var since = parse.GetRequiredValue(Since);
        var path = parse.GetValue(Out) ?? string.Create(CultureInfo.InvariantCulture, $"mysqlha-report-{now:yyyyMMdd'T'HHmmss}Z.zip");
        var view = await client.ViewAsync(cancellation);
        var nodes = await Task.WhenAll(view.Members.Select(member => ReportedNode.ReadAsync(client, member, since, now, cancellation)));
        string[] missing = [.. nodes.SelectMany(node => node.Missing)];
        string[] summary =
        [
            string.Create(CultureInfo.InvariantCulture, $"Made at {now:u}, with the logs and events of {since}."),
            $"As {view.NameOf(view.Self)} sees it: {Shareable.Line(view.Verdict.Summary)}",
            .. missing.Select(what => $"Missing: {what}"),
        ];
        Write(path, [new ReportFile("summary.txt", string.Join('\n', summary) + "\n"), .. nodes.SelectMany(node => node.Files)]);

        string[] answered = [.. nodes.Where(node => node.Files.Count > 0).Select(node => node.Name)];
        var text = string.Join(
            '\n', [.. missing.Select(what => $"missing: {what}"), $"{path} has the report of {answered.Length} of {nodes.Length} nodes"]);
        CommandOutput.Print(parse, text, new JsonObject
        {
            ["file"] = path,
            ["nodes"] = CommandOutput.ArrayOf(answered),
            ["missing"] = CommandOutput.ArrayOf(missing),
        });
        return ExitCodes.Ok;
    }

    private static void Write(string path, IEnumerable<ReportFile> files)
    {
        try
        {
            using var archive = ZipFile.Open(path, ZipArchiveMode.Create);
            foreach (var file in files)
            {
                using var writer = new StreamWriter(archive.CreateEntry(file.Name).Open());
                writer.Write(file.Text);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new ClientException(ExitCodes.Error, $"'{path}' cannot be written: {FileTrouble.Of(e)}; name another file with --out");
        }
    }
}
