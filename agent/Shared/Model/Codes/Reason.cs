using System.Text.Json.Serialization;

namespace MySqlHa.Model;

/// <summary>A message for people and programs: a code that never changes, and one sentence.</summary>
/// <param name="Code">As it is printed and stored. Code passes a <see cref="DeclaredCode"/>, and decides with <see cref="Is"/>.</param>
[method: JsonConstructor]
public sealed record Reason(string Code, string Text)
{
    public Reason(DeclaredCode code, string text)
        : this(code.Name, text)
    {
    }

    /// <summary>For a code that was stored, or came from another agent. This version need not know it.</summary>
    public static Reason Received(string code, string text) => new(code, text);

    /// <summary>The first one's code, with the texts of all.</summary>
    public static Reason Joined(IReadOnlyList<Reason> all) => all[0] with { Text = string.Join("; ", all) };

    /// <summary>Whether it has one of these codes.</summary>
    public bool Is(params ReadOnlySpan<ReasonCode> codes)
    {
        foreach (var code in codes)
        {
            if (code.Name == Code)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether it names a step of a healthy node, and so no problem.</summary>
    public bool IsRoutine() => ReasonCodes.IsRoutine(Code);

    public override string ToString() => Text;
}

/// <summary>A code of this version. Only this project creates them.</summary>
public abstract class DeclaredCode
{
    private protected DeclaredCode(string name) => Name = name;

    /// <summary>Lower-case words joined by hyphens, never changed once published: <c>waiting-for-quorum</c>.</summary>
    public string Name { get; }

    public override string ToString() => Name;
}

/// <summary>See <see cref="ReasonCodes"/> and <see cref="RequestCodes"/>.</summary>
public sealed class ReasonCode : DeclaredCode
{
    internal ReasonCode(string name)
        : base(name)
    {
    }
}

/// <summary>See <see cref="EventCodes"/>.</summary>
public sealed class EventCode : DeclaredCode
{
    internal EventCode(string name)
        : base(name)
    {
    }
}
