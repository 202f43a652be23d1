using MySqlHa.Sandbox;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Clusters.Operations;

/// <summary>One of MySQL's client programs, pointed at a server.</summary>
internal sealed record ClientProgram(string Path, string Host, int Port, ClientAccount Account)
{
    /// <summary>Returns what the program prints. It must succeed.</summary>
    public async Task<string> RunAsync(string[] words, string input = "")
    {
        using var folder = new TemporaryDirectory();
        var file = folder.File("client.cnf");
        await File.WriteAllTextAsync(
            file, $"[client]\nuser={Account.User}\npassword=\"{Account.Password}\"\nhost={Host}\nport={Port}\nssl-mode=REQUIRED\n");
        return await new ProgramCall(Path, [$"--defaults-file={file}", .. words]) { Input = input }.RunAsync();
    }
}
