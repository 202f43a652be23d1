using System.Collections.Concurrent;
using System.Diagnostics;

namespace MySqlHa.Tests.Support;

/// <summary>Finds third-party programs. A missing one is fetched at its first use; null: it is not available.</summary>
internal static class Programs
{
    private static readonly ConcurrentDictionary<string, Lazy<string?>> Answers = new();

    /// <summary>The programs of <c>tools/fetch-applications</c>.</summary>
    public static string Folder => Fetched("applications/bin");

    public static string Extras => Fetched("applications-extras");

    public static string Frameworks => Fetched("frameworks");

    public static string NodePackages => Fetched("applications-node/node_modules");

    public static string Dotnet => Fetched("applications-dotnet/orders.dll");

    public static string Moto => Fetched("object-store/bin/moto_server");

    public static string? Minio => Tool("fetch-conda minio");

    public static string? Gitea => Tool("fetch-conda gitea");

    public static string? Mysql80 => Tool("fetch-conda mysql80");

    public static string? Mysql840 => Tool("fetch-conda mysql840");

    public static string? NewestMysql => Tool("fetch-mysql --where newest");

    public static string? Pulumi => Tool("fetch-conda pulumi");

    public static string? VirtualMachine => Tool("virtual-machine");

    public static string? Haproxy => Tool("fetch-balancer haproxy --where");

    public static string? Prometheus => Tool("fetch-balancer prometheus --where");

    public static string? Promtool => Prometheus is { } server ? Path.Combine(Path.GetDirectoryName(server)!, "promtool") : null;

    public static string? Alertmanager => Tool("fetch-balancer prometheus-alertmanager --where");

    public static string? Chromium => Tool("packages --browser") is null ? null
        : Environment.GetEnvironmentVariable("CHROMIUM") is { Length: > 0 } named ? named
        : OnPath("chromium") ?? OnPath("chromium-browser") ?? OnPath("google-chrome");

    public static string? OnPath(string program) => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
        .Concat(["/usr/sbin", "/sbin"]).Select(folder => Path.Combine(folder, program)).FirstOrDefault(File.Exists);

    /// <summary>Runs a script of tools/ once for all tests, and returns its output; null: it failed.</summary>
    public static string? Tool(string command) => Answers.GetOrAdd(command, new Lazy<string?>(() =>
    {
        var words = command.Split(' ');

        // Unlike a ProgramCall, the tool inherits standard error, so that its progress shows while it fetches or builds.
        var start = new ProcessStartInfo(Path.Combine(Repository.Root, "tools", words[0]), words[1..]) { RedirectStandardOutput = true };
        using var tool = Process.Start(start)!;
        var output = tool.StandardOutput.ReadToEnd().Trim();
        tool.WaitForExit();
        return tool.ExitCode == 0 ? output : null;
    })).Value;

    private static string Fetched(string path) => Path.Combine(Repository.Root, ".tools", path);
}
