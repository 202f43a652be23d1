using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>A part of a node that acts without an input. It has to be listed in <see cref="NodeContext.Parts"/>.</summary>
internal abstract class NodePart
{
    /// <summary>When the part needs a step, even if no input arrives.</summary>
    public virtual Instant NextDeadline => Instant.Never;

    /// <summary>Once in each step, after the input was handled.</summary>
    public virtual void BeforeRounds()
    {
    }

    /// <summary>In each round of a step. Rounds are repeated while a part asks for it: see <see cref="NodeState.RepeatRoundIf"/>.</summary>
    public virtual void Advance()
    {
    }

    /// <summary>Once in each step, when nothing changes any more.</summary>
    public virtual void AfterRounds()
    {
    }

    /// <summary>mysqld has ended, and its sessions with it.</summary>
    public virtual void MysqldExited()
    {
    }
}
