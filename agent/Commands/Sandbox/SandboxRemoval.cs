using MySqlHa.ApiClient;
using MySqlHa.Configuration;

namespace MySqlHa.Sandbox;

/// <summary>Deletes the folder of a sandbox, apart from backups in it that another cluster uses.</summary>
internal static class SandboxRemoval
{
    private const string Turns = "turn";

    /// <summary>Returns the paths that stay. Throws <see cref="SandboxException"/> if an agent still runs in the folder.</summary>
    public static IReadOnlyList<string> Delete(SandboxPlace place)
    {
        RequireNoAgent(place.Directory);
        var kept = place.Others()
            .SelectMany(other => new[] { other.Settings!.Backup, other.BackupKeyFile })
            .OfType<string>()
            .Select(path => path.TrimEnd('/'))
            .Where(path => IsBelow(path, place.Directory) && Path.Exists(path))
            .Union(BackupsWithStandbys(place.Directory))
            .ToList();
        DeleteExcept(place.Directory, kept);
        return kept;
    }

    /// <summary>Callers end only the nodes that the settings list, and the settings may be missing. So this goes by the folders.</summary>
    private static void RequireNoAgent(string directory)
    {
        var files = Directory.GetDirectories(directory).Select(folder => Path.Combine(folder, SandboxNode.ConfigName)).ToList();
        var pids = LiveProcess.All().Where(process => files.Exists(process.IsAgentWith)).Select(agent => agent.Pid).ToList();
        if (pids.Count > 0)
        {
            throw new SandboxException(
                ExitCodes.Refused,
                $"{directory} is not removed, because an agent still runs there (process {string.Join(", ", pids)}): "
                + "run 'mysqlha stop --config FILE' with the agent.yaml of its node, and try again");
        }
    }

    /// <summary>A standby may have another home. Then only its turns in the backups show that it exists.</summary>
    private static IEnumerable<string> BackupsWithStandbys(string directory)
    {
        var everywhere = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        return Directory.EnumerateDirectories(directory, Turns, everywhere)
            .Select(turns => Path.GetDirectoryName(turns)!)
            .Where(cluster => StandbyKey.IsClusterId(Path.GetFileName(cluster)))
            .Select(cluster => Path.GetDirectoryName(cluster)!)
            .SelectMany(backups => backups == directory ? ClustersIn(backups) : [backups]);
    }

    private static IEnumerable<string> ClustersIn(string backups) =>
        Directory.EnumerateDirectories(backups).Where(cluster => StandbyKey.IsClusterId(Path.GetFileName(cluster)));

    private static bool IsBelow(string path, string folder) => path.StartsWith(folder + "/", StringComparison.Ordinal);

    private static void DeleteExcept(string folder, List<string> kept)
    {
        if (!kept.Exists(path => IsBelow(path, folder)))
        {
            Directory.Delete(folder, recursive: true);
            return;
        }

        foreach (var file in Directory.GetFiles(folder).Except(kept))
        {
            File.Delete(file);
        }

        // A link that leads to kept backups stays, and nothing behind it is deleted.
        foreach (var below in Directory.GetDirectories(folder).Except(kept))
        {
            var isNeededLink = new DirectoryInfo(below).LinkTarget is not null && kept.Exists(path => IsBelow(path, below));
            if (!isNeededLink)
            {
                DeleteExcept(below, kept);
            }
        }
    }
}
