namespace MySqlHa.Model;

/// <summary>Updates that are installed on a node's machine, and take effect only after a reboot.</summary>
/// <param name="Since">When the oldest of them was installed, by the machine's clock.</param>
/// <param name="Why">For people: "updates of linux-image-aws", "mysqld runs on the replaced libssl.so.3".</param>
public sealed record RebootNeed(DateTimeOffset Since, string Why);
