using MySqlHa.Linux;

namespace MySqlHa.Guard;

/// <summary>Keeps the general log of the audit from filling the disk while no agent reads it.</summary>
internal static class GeneralLogBound
{
    private static readonly TimeSpan WithAudit = TimeSpan.FromSeconds(1), WithoutAudit = TimeSpan.FromSeconds(30);

    /// <summary>It has a thread of its own, because a slow disk must not delay a kill.</summary>
    public static void Start(string runDirectory) =>
        new Thread(() => Run(new GeneralLogFolder(runDirectory))) { IsBackground = true, Name = "general-log" }.Start();

    private static void Run(GeneralLogFolder folder)
    {
        while (true)
        {
            try
            {
                if (folder.Exists)
                {
                    folder.Bound();
                }
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The agent reads a file, or has just deleted it.
            }

            Thread.Sleep(folder.Exists ? WithAudit : WithoutAudit);
        }
    }
}
