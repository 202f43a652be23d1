namespace MySqlHa.Linux;

/// <summary>A child inherits the agent's protection from the OOM killer, which would then end ssh or the DHCP client first.</summary>
public static class OomScore
{
    /// <summary>Makes a protected process an ordinary one.</summary>
    public static void Unprotect(int pid)
    {
        var file = $"/proc/{pid}/oom_score_adj";
        try
        {
            if (File.ReadAllText(file).StartsWith('-'))
            {
                File.WriteAllText(file, "0");
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The process has ended.
        }
    }
}
