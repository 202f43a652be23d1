namespace MySqlHa.Notifications;

/// <summary>Looks up executables by name on every call, so hooks can be added or removed without a restart of the agent.</summary>
internal static class HookFolder
{
    private const UnixFileMode Executable = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <summary>
    /// Returns the path of a hook that may be run. Null: there is none, or it must not be run, and then <paramref name="problem"/> says
    /// why.
    /// </summary>
    public static string? Find(string directory, string name, out string problem)
    {
        problem = "";
        var path = Path.Combine(directory, name);
        if (!File.Exists(path))
        {
            return null;
        }

        // The agent may run as root, so it must not run a file that anybody can change.
        problem = File.GetUnixFileMode(path) is var mode && (mode & Executable) == 0 ? $"{path} is not executable"
            : (mode & UnixFileMode.OtherWrite) != 0 ? $"{path} can be written by anybody, so it is not run: chmod o-w it"
            : (File.GetUnixFileMode(directory) & UnixFileMode.OtherWrite) != 0
                ? $"{directory} can be written by anybody, so nothing in it is run: chmod o-w it"
            : "";
        return problem.Length == 0 ? path : null;
    }
}
