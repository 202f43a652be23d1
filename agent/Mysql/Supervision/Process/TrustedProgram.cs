using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>A request of the API names the program of an upgrade. It must not be one that another user or mysqld could write.</summary>
public static class TrustedProgram
{
    /// <summary>Throws <see cref="SupervisionException"/> for a program that must not be run. A missing one passes.</summary>
    /// <param name="data">The node's directory.</param>
    public static void Require(string path, string data) => Require(path, data, LocalGroups.OfMachine());

    internal static void Require(string path, string data, LocalGroups groups)
    {
        if (!File.Exists(path))
        {
            return;
        }

        var self = FileOwner.Of("/proc/self") ?? default;
        var nodeDirectory = Path.TrimEndingDirectorySeparator(Path.GetFullPath(data));
        foreach (var file in (string[])[Path.GetFullPath(path), File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? "/"])
        {
            for (var place = file; place is not null; place = Path.GetDirectoryName(place))
            {
                if (place == nodeDirectory || FileOwner.Of(place) is not { } owner || (owner.User != 0 && owner.User != self.User))
                {
                    throw Changeable(place);
                }

                // In a sticky folder, such as /tmp, only the owner of an entry can replace it.
                var mode = File.GetUnixFileMode(place);
                if (mode.HasFlag(UnixFileMode.StickyBit) && place != file)
                {
                    continue;
                }

                if (mode.HasFlag(UnixFileMode.OtherWrite))
                {
                    throw Changeable(place);
                }

                if (mode.HasFlag(UnixFileMode.GroupWrite) && !groups.HasOnlyRootAnd(self, owner.Group))
                {
                    throw new SupervisionException(
                        SupervisionError.WrongBinary,
                        $"other users of group {owner.Group} could change '{place}'; run: chmod g-w {ShellWords.Of(place)}");
                }
            }
        }
    }

    private static SupervisionException Changeable(string place) => new(
        SupervisionError.WrongBinary,
        $"another user or mysqld could change '{place}'; install the program where only root or the agent's user writes");
}
