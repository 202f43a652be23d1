using MySqlHa.Machines.Hosts;
using MySqlHa.Sandbox;
using Xunit;

namespace MySqlHa.Tests.Units.Sandbox;

/// <summary>Where an installed <c>mysqlha</c> keeps sandboxes. No script names the folder for it.</summary>
public sealed class SandboxHomeTests : IDisposable
{
    private const string BaseIp = "127.0.62.81";

    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("mysqlha-home-");

    public void Dispose() => _root.Delete(recursive: true);

    [Fact]
    public async Task Sandboxes_are_below_the_home_and_never_below_the_working_directory()
    {
        var home = _root.CreateSubdirectory("home").FullName;
        var project = _root.CreateSubdirectory("project").FullName;
        var inProject = Prepare(project);

        Assert.Contains("there is no sandbox", await DownAsync(home, project), StringComparison.Ordinal);

        var inHome = Prepare(Path.Combine(home, ".local", "share"));
        Assert.Contains("is down", await DownAsync(home, project), StringComparison.Ordinal);
        Assert.False(Directory.Exists(inHome.Directory));
        Assert.True(Directory.Exists(inProject.Directory));
    }

    private static SandboxPlace Prepare(string parent)
    {
        var place = SandboxPlace.At(BaseIp, Path.Combine(parent, "mysqlha", "sandbox"));
        place.Prepare(new SandboxSettings(3, "lan", "/bin/true"));
        return place;
    }

    private static async Task<string> DownAsync(string home, string workingDirectory)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        string[] variables = ["-u", "MYSQLHA_SANDBOX_HOME", "-u", "XDG_DATA_HOME", $"HOME={home}"];
        string[] command = ["dotnet", Path.Combine(AppContext.BaseDirectory, "mysqlha.dll"), "sandbox", "down", "--base-ip", BaseIp];
        var run = await Shell.RunAsync("env", [.. variables, .. command], folder: workingDirectory, cancellation: deadline.Token);
        Assert.True(run.Good, run.ToString());
        return run.Out;
    }
}
