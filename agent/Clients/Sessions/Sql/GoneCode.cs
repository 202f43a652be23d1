using MySqlHa.Model;

namespace MySqlHa.Sessions;

/// <summary>
/// Stored code that the newest index lacks, but that a session may have run. The entries form a chain, which each session follows when it
/// next looks, however late that is.
/// </summary>
internal sealed class GoneCode
{
    /// <summary>The objects that have left the index.</summary>
    public CodeIndex Dropped { get; private init; } = CodeIndex.Unknown;

    /// <summary>What code may have done that came and went between two indexes. Any statement may have reached it.</summary>
    public SqlTraits Passed { get; private init; }

    /// <summary>The time of the first of these indexes.</summary>
    public Instant Since { get; private init; }

    public GoneCode? Next { get; private set; }

    /// <summary>Appends what is gone between two indexes, and returns the end of the chain.</summary>
    /// <param name="passed">See <see cref="AgentMessage.PassedCode"/>.</param>
    public GoneCode Append(CodeIndex before, Instant beforeAt, CodeIndex now, SqlTraits? passed)
    {
        var dropped = before.Without(now);
        var traits = passed is { } own ? own | before.AllTraits : SqlTraits.None; // new code can call or rename the old
        if (dropped.AllTraits == SqlTraits.None && traits == SqlTraits.None)
        {
            return this;
        }

        Next = new GoneCode { Dropped = dropped, Passed = traits, Since = beforeAt };
        return Next;
    }
}
