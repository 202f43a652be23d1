using System.Runtime.InteropServices;
using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Containers;

/// <summary>Loads this build's image, or the file in MYSQLHA_IMAGE, and creates a network. Removes everything at the end.</summary>
public sealed class ContainerFixture : IAsyncLifetime
{
    private const string Prefix = "mysqlha-test";

    private readonly List<string> _containers = [];
    private readonly List<string> _volumes = [];
    private string _image = "";

    public async ValueTask InitializeAsync()
    {
        if (!Has.Podman)
        {
            return;
        }

        var file = Environment.GetEnvironmentVariable("MYSQLHA_IMAGE");
        if (string.IsNullOrEmpty(file))
        {
            var architecture = RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "arm64" : "amd64";
            var built = await Shell.MustAsync(
                Path.Combine(Repository.Root, "tools/package"), "--architecture", architecture, "deb", "image");
            file = built.Trim().Split('\n')[^1];
        }

        // "Loaded image: localhost/mysqlha:latest", a line for each name.
        _image = (await Container.PodmanAsync("load", "--input", Path.GetFullPath(file, Repository.Root))).Trim().Split(' ', '\n')[^1];
        _ = await Container.PodmanAsync("network", "create", Prefix);
    }

    public async ValueTask DisposeAsync()
    {
        if (_image.Length > 0)
        {
            await RemoveContainersAsync();
            foreach (var volume in _volumes.Distinct())
            {
                _ = await Container.PodmanAsync("volume", "rm", volume);
            }

            _ = await Container.PodmanAsync("network", "rm", Prefix);
            _ = await Container.PodmanAsync("rmi", "--force", _image);
        }
    }

    /// <summary>Starts a container as 'docker run' with these arguments would.</summary>
    internal async Task<Container> RunAsync(string name, params string[] words)
    {
        var container = new Container($"{Prefix}-{name}");
        _containers.Add(container.Name);
        for (var i = 1; i < words.Length; i++)
        {
            words[i] = words[i - 1] switch
            {
                "--name" => container.Name,
                "-p" => $"{Container.Host}:{string.Join(':', words[i].Split(':')[^2..])}",
                "-v" => VolumeOf(words[i]),
                _ => words[i] == "mysqlha" ? _image : words[i],
            };
        }

        // Podman asks for more files and processes than some hosts allow.
        string[] all = ["run", "--detach", "--ulimit", "nofile=1024:1024", "--ulimit", "nproc=4096:4096", .. words];
        _ = await Container.PodmanAsync(all);
        return container;
    }

    /// <summary>The arguments that join the network in which services resolve by name.</summary>
    internal string[] InNetwork(string alias) => ["--network", Prefix, "--network-alias", alias];

    /// <summary>Removes the containers, but keeps their volumes until the end.</summary>
    internal async Task RemoveContainersAsync()
    {
        foreach (var container in _containers.Distinct())
        {
            _ = await Shell.RunAsync("podman", ["rm", "--force", "--time", "0", "--volumes", container]);
        }

        _containers.Clear();
    }

    private string VolumeOf(string text)
    {
        var name = $"{Prefix}-{text.Split(':')[0]}";
        _volumes.Add(name);
        return $"{name}:{text.Split(':')[1]}";
    }
}
