namespace MySqlHa.Gossip;

/// <summary>
/// A member's status, in Habitat's terms. At one incarnation a later status overrules an earlier one. Only a higher incarnation, which only
/// the member itself can set, leads back to <see cref="Alive"/>.
/// </summary>
public enum MemberStatus
{
    Alive,

    /// <summary>The member answered neither a direct nor an indirect probe. It is notified, and has time to refute the suspicion.</summary>
    Suspect,

    /// <summary>Confirmed dead: the member did not refute the suspicion in time. It is still pinged occasionally.</summary>
    Confirmed,

    /// <summary>
    /// It left on purpose, has been dead for <see cref="SwimOptions.DepartedAfter"/>, or is dead and another node has its address. It is
    /// not probed.
    /// </summary>
    Departed,
}
