using System.Text;
using System.Text.Json.Nodes;
using MySqlHa.Cli;
using MySqlHa.Connections;
using MySqlHa.Importing;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Importing;

/// <summary>One leader, into which dumps are imported with the application's account.</summary>
public sealed class ImportServer : IAsyncLifetime
{
    private MysqldTemplate Template { get; } = new();

    internal TestNode Node { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        await Template.InitializeAsync();
        Node = await TestNode.StartAsync(Template, 143);
        await Node.LeadAsync(0);
        // Only the template gives the application these rights.
        await Node.AgentDoesAsync("REVOKE TRANSACTION_GTID_TAG, SESSION_VARIABLES_ADMIN ON *.* FROM 'app'@'%'");
    }

    public async ValueTask DisposeAsync()
    {
        await Node.DisposeAsync();
        await Template.DisposeAsync();
    }

    /// <summary>Asserts the exit code, and returns all that was printed.</summary>
    internal async Task<string> ImportAsync(
        int exit, string dump, string? schema, bool yes = false, bool asPipe = false, bool keepsZeroKeys = false)
    {
        using var folder = new TemporaryDirectory();
        await File.WriteAllTextAsync(folder.File("d"), dump, Encoding.Latin1);
        using var source = asPipe ? DumpSource.OfPipe("d", File.OpenRead(folder.File("d"))) : DumpSource.Open(folder.File("d"));
        return await RunAsync(exit, source, schema, yes, keepsZeroKeys: keepsZeroKeys);
    }

    /// <param name="main">The file that is imported; empty: the folder.</param>
    internal async Task<string> ImportFilesAsync(int exit, string main, string? schema, params (string Name, string Text)[] files)
    {
        using var folder = new TemporaryDirectory();
        _ = Directory.CreateDirectory(folder.File("dump/parts"));
        _ = Directory.CreateSymbolicLink(folder.File("dump/up"), "..");
        Array.ForEach(files, file => File.WriteAllText(folder.File($"dump/{file.Name}"), file.Text));
        using var source = DumpSource.Open(folder.File($"dump/{main}"));
        return await RunAsync(exit, source, schema, yes: false);
    }

    /// <summary>Asserts the exit code and the outcome, and returns the document of --json.</summary>
    internal async Task<JsonNode> ReportAsync(int exit, string outcome, string dump, bool isDry = false)
    {
        using var folder = new TemporaryDirectory();
        await File.WriteAllTextAsync(folder.File("d"), dump);
        using var source = DumpSource.Open(folder.File("d"));
        var report = new ImportReport();
        _ = await RunAsync(exit, source, "reported", yes: false, isDry, report);
        var json = JsonNode.Parse(report.ToJson())!;
        Assert.Equal(outcome, (string)json["outcome"]!);
        return json;
    }

    internal Task<ServerAccess?> FindAsync(CancellationToken _) =>
        Task.FromResult<ServerAccess?>(ServerAccess.At(Node.Options.Host, Node.Options.Port, MysqldTemplate.Accounts.Application!));

    internal async Task<string> RunAsync(
        int exit, DumpSource source, string? schema, bool yes, bool isDry = false, ImportReport? report = null, bool keepsZeroKeys = false)
    {
        using var said = new StringWriter();
        var import = new DumpImport(source, schema, FindAsync) { KeepsZeroKeys = keepsZeroKeys, AcceptsDifferences = yes };
        var run = new ImportRun(import, source, said, said) { MayOverwrite = yes, IsDry = isDry, Report = report ?? new() };
        var code = await run.RunAsync(TestNode.Within(600));
        Assert.True(code == exit, $"exit code {code}: {said}");
        return said.ToString();
    }

    internal Task<string> ReadAsync(string query) => Node.ClientReadsAsync($"(SELECT {query})");
}
