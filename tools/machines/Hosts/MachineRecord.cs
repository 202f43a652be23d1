namespace MySqlHa.Machines.Hosts;

/// <summary>A machine's creation parameters, stored next to its disk.</summary>
/// <param name="Id">Like <c>i-0123456789abcdef0</c>.</param>
/// <param name="Name">The display name.</param>
/// <param name="Address">Its private address. A public one comes and goes: <see cref="Machine.PublicAddress"/>.</param>
/// <param name="Network">The network that the address is in, in CIDR notation.</param>
/// <param name="PublicKeys">Lines of authorized_keys for the image's user.</param>
/// <param name="UserData">For cloud-init; may be empty.</param>
/// <param name="RootGigabytes">Size of its disk. A sparse file: only written data takes space.</param>
public sealed record MachineRecord(
    string Id,
    string Name,
    string Address,
    string Network,
    IReadOnlyList<string> PublicKeys,
    string UserData,
    int RootGigabytes,
    MachineFault Fault);
