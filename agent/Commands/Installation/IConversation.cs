namespace MySqlHa.Installation;

/// <summary>A script that runs on a machine, reads lines, and answers with lines.</summary>
public interface IConversation : IDisposable
{
    Task WriteLineAsync(string line, CancellationToken cancellation);

    /// <summary>Returns the next line that the script prints; null: the script has ended.</summary>
    Task<string?> NextLineAsync(CancellationToken cancellation);
}
