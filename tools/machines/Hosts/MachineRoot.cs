namespace MySqlHa.Machines.Hosts;

/// <summary>
/// The root file system that machines boot from. Building it takes a minute, so it is deferred to the first machine, after the
/// configuration is validated.
/// </summary>
/// <param name="repository">The folder with <c>tools/machine-root</c>.</param>
public sealed class MachineRoot(string repository)
{
    private readonly Lazy<Task<string>> _folder = new(() => RunAsync(repository, "--where"));

    /// <summary>The root's folder. Throws with the reason if machines cannot run here.</summary>
    public Task<string> FolderAsync() => _folder.Value;

    /// <summary>Installs the programs that the root, volumes and networks need. Throws as <see cref="FolderAsync"/>.</summary>
    public Task InstallToolsAsync() => RunAsync(repository, "--tools");

    private static async Task<string> RunAsync(string repository, string option)
    {
        var made = await Shell.RunAsync(
            Path.Combine(repository, "tools", "machine-root"), [option], line: (line, isError) =>
            {
                if (isError)
                {
                    Console.Error.WriteLine(line);
                }
            });
        return made.Good ? made.Out.Trim() : throw new MachinesException(made.LastLine);
    }
}
