namespace MySqlHa.Machines.Hosts;

/// <summary>An error with a one-sentence message for the user.</summary>
public sealed class MachinesException : Exception
{
    public MachinesException(string message)
        : base(message)
    {
    }

    public MachinesException(string message, Exception inner)
        : base(message, inner)
    {
    }
}
