using System.Net.Sockets;
using MySqlHa.Linux;
using Xunit;

namespace MySqlHa.Tests.Units.Linux;

/// <summary>A server socket in a folder whose path exceeds the kernel's limit for socket paths.</summary>
public sealed class SocketPathTests : IDisposable
{
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("sock");

    public void Dispose() => _root.Delete(recursive: true);

    [Fact]
    public void A_client_connects_through_a_long_path_even_after_the_folder_is_recreated()
    {
        var (data, run) = Folders(new string('x', 120));
        for (var life = 0; life < 2; life++)
        {
            _ = Directory.CreateDirectory(run);
            var relative = SocketPath.ForServer(run, "mysql.sock", data)!;
            Assert.Equal("../run/mysql.sock", relative);

            // Binds the socket that a server in the data directory would bind, without changing the tests' working directory.
            var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            listener.Bind(new UnixDomainSocketEndPoint(SocketPath.ForUs(run, "mysql.sock")));
            listener.Listen();
            Assert.True(File.Exists(Path.Combine(data, relative)));
            using var client = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            client.Connect(new UnixDomainSocketEndPoint(SocketPath.ForUs(run, "mysql.sock")));
            listener.Dispose();
            Directory.Delete(run, recursive: true);
        }
    }

    [Fact]
    public void A_short_path_is_used_as_it_is()
    {
        var (data, run) = Folders("x");
        Assert.Equal($"{run}/mysql.sock", SocketPath.ForServer(run, "mysql.sock", data));
        Assert.Equal($"{run}/mysql.sock", SocketPath.ForUs(run, "mysql.sock"));
    }

    [Fact]
    public void A_symlinked_data_directory_has_no_relative_path_to_a_long_folder()
    {
        var (data, run) = Folders(new string('x', 120));
        Directory.Delete(data);
        _ = Directory.CreateSymbolicLink(data, _root.FullName);
        Assert.Null(SocketPath.ForServer(run, "mysql.sock", data));
    }

    private (string Data, string Run) Folders(string name)
    {
        var home = Path.Combine(_root.FullName, name);
        return (Create("mysql"), Create("run"));

        string Create(string folder) => Directory.CreateDirectory(Path.Combine(home, folder)).FullName;
    }
}
