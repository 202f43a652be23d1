using MySqlHa.Linux;
using MySqlHa.Supervision;

namespace MySqlHa.Backups;

/// <summary>
/// The folder into which a proof restores the backups. A file in it marks it as that of a proof. This file identifies what a killed agent
/// left, so that nothing else is ever deleted.
/// </summary>
internal sealed class ProofScratch(string folder)
{
    /// <summary>The restored data.</summary>
    public string Data => Path.Combine(folder, "data");

    /// <summary>The run directory of the server that opens the data.</summary>
    public string Run => Path.Combine(folder, "run");

    private string MarkerFile => Path.Combine(folder, "proof");

    public void Begin()
    {
        if (ScratchSpace.AnyEntryOf(folder) is { } other)
        {
            throw new ProofException(
                $"'{other}' is in the folder for proofs of backups, but belongs to no proof;"
                + " move it away");
        }

        SecretFile.CreateDirectory(folder);
        SecretFile.Write(MarkerFile, "");
    }

    /// <summary>Ends the proof's servers, and removes its files.</summary>
    public void Clear()
    {
        if (!File.Exists(MarkerFile))
        {
            return;
        }

        PrivateMysqld.KillScratch(Run);
        RestoreRun.EndEarlier(Data);
        foreach (var part in (string[])[Data, Run])
        {
            if (Directory.Exists(part))
            {
                Directory.Delete(part, recursive: true);
            }
        }

        File.Delete(MarkerFile);
        Directory.Delete(folder);
    }
}
