using System.Security.Cryptography;
using System.Text;

namespace MySqlHa.Machines.Hosts;

/// <summary>
/// The folder of one stack's machines, and the name of their bridge, links, nft table and control group. The name derives from the folder,
/// so two stacks do not collide.
/// </summary>
public sealed class MachinePlace
{
    public MachinePlace(string home)
    {
        Home = Path.GetFullPath(home);
        Name = "mha" + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Home)))[..4];
    }

    public string Home { get; }

    /// <summary>Seven characters: the name of a link has at most fifteen.</summary>
    public string Name { get; }

    public string MachinesFolder => Path.Combine(Home, "machines");

    public string VolumesFolder => Path.Combine(Home, "volumes");

    public string StateFile => Path.Combine(Home, "state.json");

    public string SettingsFile => Path.Combine(Home, "stack.json");

    /// <summary>The parent of the machines' control groups. On a hybrid host, in the cgroup v2 hierarchy.</summary>
    public string ControlGroup => Path.Combine(
        Directory.Exists("/sys/fs/cgroup/unified") ? "/sys/fs/cgroup/unified" : "/sys/fs/cgroup", Name);

    /// <summary>On a hybrid host, the empty copies of the groups that systemd-nspawn creates in the cgroup v1 hierarchy.</summary>
    public string MirroredGroup => Path.Combine("/sys/fs/cgroup/systemd", Name);

    /// <summary>Only one command at a time may change machines. Throws at once if another holds the lock.</summary>
    public IDisposable Lock()
    {
        _ = Directory.CreateDirectory(Home);
        try
        {
            return new FileStream(Path.Combine(Home, "lock"), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        }
        catch (IOException)
        {
            throw new MachinesException($"another command is using the machines in {Home}: wait until it finishes");
        }
    }
}
