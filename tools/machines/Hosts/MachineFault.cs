namespace MySqlHa.Machines.Hosts;

/// <summary>A fault injected into a machine from its first boot until it is healed.</summary>
public enum MachineFault
{
    None,

    /// <summary>No route beyond its own network: the archive is out of reach.</summary>
    NoNetwork,

    /// <summary>Its root disk is full but for a few megabytes.</summary>
    FullDisk,

    /// <summary>Its kernel says it is an i686.</summary>
    WrongArchitecture,

    /// <summary>Nothing listens on port 22.</summary>
    NoSshd,

    /// <summary>Each boot takes half a minute longer, as on a small and busy machine of EC2.</summary>
    SlowBoot,
}
