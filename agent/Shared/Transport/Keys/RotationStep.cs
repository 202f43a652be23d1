namespace MySqlHa.Transport;

/// <summary>The steps of a rotation. Each is done on every node, in any order, before the next one begins on any node.</summary>
public enum RotationStep
{
    /// <summary>The new key is accepted from other nodes.</summary>
    Accept,

    /// <summary>The new key is used; the old one is still accepted.</summary>
    Use,

    /// <summary>Only the new key is left.</summary>
    Finish,
}
