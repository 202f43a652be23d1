namespace MySqlHa.Machines.Hosts;

/// <summary>A machine's public address, stored in its own file.</summary>
/// <param name="Address">One of the place's pool.</param>
/// <param name="Elastic">The id of an Elastic IP, like <c>eipalloc-0123456789abcdef0</c>; null: released when its machine stops.</param>
/// <param name="Machine">The id of the machine that has it; null: none.</param>
public sealed record PublicAddress(string Address, string? Elastic, string? Machine);
