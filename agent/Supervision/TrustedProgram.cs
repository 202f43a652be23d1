using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>A request of the API names the program of an upgrade. It must not be one that another user or mysqld could write.</summary>
public static class TrustedProgram
{
    /// <summary>Throws <see cref="SupervisionException"/> for a program that must not be run. A missing one passes.</summary>
    /// <param name="data">The node's directory.</param>
    public static void Require(string path, string data)
    {
        if (!File.Exists(path))
        {
            return;
        }

        var self = FileOwner.Of("/proc/self")?.User;
        foreach (var file in (string[])[Path.GetFullPath(path), File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? "/"])
        {
            for (var place = file; place is not null; place = Path.GetDirectoryName(place))
            {
                var mode = File.GetUnixFileMode(place);
                var isOpen = mode.HasFlag(UnixFileMode.OtherWrite) && !(mode.HasFlag(UnixFileMode.StickyBit) && place != file);
                if (isOpen || (FileOwner.Of(place)?.User is not 0 and var owner && owner != self)
                    || place == Path.TrimEndingDirectorySeparator(Path.GetFullPath(data)))
                {
                    throw new SupervisionException(
                        SupervisionError.WrongBinary,
                        $"another user or mysqld could change '{place}'; install the program where only root or the agent's user writes");
                }
            }
        }
    }
}
