using System.Globalization;
using System.Net;
using System.Text;
using MySqlHa.Configuration;

namespace MySqlHa.Installation;

/// <summary>What was found on a machine before anything is changed.</summary>
/// <param name="facts">The lines that Scripts/survey.sh prints: a name and its value.</param>
internal sealed class Survey(IReadOnlyCollection<string> facts)
{
    private readonly ILookup<string, string> _facts = facts.Select(f => f.Split(' ', 2)).Where(f => f.Length == 2)
        .ToLookup(f => f[0], f => f[1].Trim());

    /// <summary>The operating system's name, for messages.</summary>
    public string System => _facts["system"].FirstOrDefault()?.Split(' ', 3) is [_, _, var name] ? name : "an unknown system";

    /// <summary>Whether the system is Debian 12 or Ubuntu 24.04, a newer version, or derived from one of them.</summary>
    public bool IsSupported => _facts["system"].FirstOrDefault()?.Split(' ', 3) is [var id, var version, _]
        && (id switch
        {
            "debian" => NumberOf(version) is 0 or >= 12, // unstable has no number
            "ubuntu" => NumberOf(version) >= 24.04m,
            _ => _facts["like"].Any(like => like.Split(' ').Any(word => word is "debian" or "ubuntu")),
        });

    public bool HasSystemd => Has("systemd");

    /// <summary>Programs that the survey needs, and the machine lacks; null: none.</summary>
    public string? Missing => _facts["missing"].FirstOrDefault();

    public string HostName => _facts["name"].FirstOrDefault() ?? "";

    /// <summary>Debian's name for the architecture.</summary>
    public string Architecture => _facts["architecture"].FirstOrDefault() ?? "";

    /// <summary>Its IPv4 addresses, with the networks that they are in.</summary>
    public IReadOnlyList<(IPAddress Address, IPNetwork Network)> Addresses { get; } =
        [.. facts.Where(f => f.StartsWith("address ", StringComparison.Ordinal)).Select(f => Interface(f[8..].Trim()))];

    /// <summary>The free space in MiB on the root disk, and on the disk for the data.</summary>
    public (int Root, int Data) Free => _facts["free"].FirstOrDefault()?.Split(' ') is [var root, var data]
        ? ((int)NumberOf(root), (int)NumberOf(data)) : (0, 0);

    /// <summary>Ports that a node needs and other programs use, each with the program and its process id.</summary>
    public IEnumerable<string> Taken => _facts["taken"].Order(StringComparer.Ordinal);

    /// <summary>Databases in /var/lib/mysql; null: none.</summary>
    public string? Databases => _facts["databases"].FirstOrDefault();

    /// <summary>The version of the agent's package; null: it is not installed.</summary>
    public string? Agent => _facts["agent"].FirstOrDefault();

    /// <summary>The agent's package is older than the one that was given.</summary>
    public bool IsOlder => Has("older");

    /// <summary>The administrator has written systemd units for the agent, as for an installation in /opt/mysqlha.</summary>
    public bool HasOwnUnits => Has("units");

    /// <summary>The Pulumi stack installed the agent, and undoes changes by others.</summary>
    public bool IsOfStack => Has("stack");

    /// <summary>The content of its agent.yaml; null: it has none.</summary>
    public WrittenNode? Node { get; } = facts.Where(f => f.StartsWith("config ", StringComparison.Ordinal))
        .Select(f => WrittenNode.Read(Encoding.UTF8.GetString(Convert.FromBase64String(f[7..].Trim())))).FirstOrDefault();

    /// <summary>Identifies its ring key; null: it has none.</summary>
    public string? Key => _facts["key"].FirstOrDefault();

    public bool HasData => Has("data");

    public bool IsActive => Has("active");

    public bool Leads => _facts["role"].Contains("leader");

    /// <summary>The version as mysqld reports it; null: there is no mysqld.</summary>
    public string? Mysqld => _facts["mysqld"].FirstOrDefault();

    /// <summary>True: some of MySQL's programs have to be installed.</summary>
    public bool LacksMysql => Has("lacks");

    /// <summary>The versions of MySQL in its package archive; null: none that an agent can run.</summary>
    public string? Offered => _facts["offered"].FirstOrDefault();

    public bool ReachesArchive => !Has("archive");

    private bool Has(string fact) => _facts.Contains(fact);

    private static (IPAddress Address, IPNetwork Network) Interface(string text)
    {
        var (address, bits) = text.Split('/') is [var a, var b]
            ? (IPAddress.Parse(a), int.Parse(b, CultureInfo.InvariantCulture))
            : (IPAddress.Parse(text), 32);
        var bytes = address.GetAddressBytes();
        for (var i = 0; i < bytes.Length; i++)
        {
            bytes[i] &= (byte)(0xff << Math.Clamp((8 * (i + 1)) - bits, 0, 8));
        }

        return (address, new IPNetwork(new IPAddress(bytes), bits));
    }

    private static decimal NumberOf(string text) =>
        decimal.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
