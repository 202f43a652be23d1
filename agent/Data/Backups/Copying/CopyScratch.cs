using System.Text.RegularExpressions;
using MySqlHa.Linux;
using MySqlHa.Replication;
using MySqlHa.Supervision;

namespace MySqlHa.Backups;

/// <summary>
/// The folder in which a copy is made. A file in it names the copy under way. This file identifies what a killed agent left, so that
/// nothing else is ever deleted.
/// </summary>
internal sealed partial class CopyScratch(CopyOrder order)
{
    public string Data => Path.Combine(order.Scratch, "data");

    public string Run => Path.Combine(order.Scratch, "run");

    /// <summary>A copy is under way, or was when its agent was killed.</summary>
    public bool IsInUse => File.Exists(IdFile);

    private string IdFile => Path.Combine(order.Scratch, "copy-id");

    public void Begin(string copyId)
    {
        if (ScratchSpace.AnyEntryOf(order.Scratch) is { } other)
        {
            throw new CopyException(
                CopyProblem.Occupied,
                $"no base copy was started on {order.Node}: '{other}' is in the scratch folder"
                + " and belongs to no copy; move it away");
        }

        SecretFile.CreateDirectory(order.Scratch);
        SecretFile.Write(IdFile, copyId);
    }

    /// <summary>
    /// Ends the copy's server and cloning, and removes its files. If the copy was not completed, its parts in the backups are removed too.
    /// </summary>
    public async Task ClearAsync(
        BackupVault vault, DataCopying copying, CancellationToken cancellation)
    {
        if (!IsInUse)
        {
            return;
        }

        PrivateMysqld.KillScratch(Run);

        // A server that does not answer copies nothing, or is about to be killed.
        _ = await copying.EndAsync();
        foreach (var folder in (string[])[Data, Run])
        {
            if (Directory.Exists(folder))
            {
                Directory.Delete(folder, recursive: true);
            }
        }

        var copyId = (await File.ReadAllTextAsync(IdFile, cancellation)).Trim();
        var isIncomplete = IdPattern().IsMatch(copyId)
            && !await CopyManifests.ExistsAsync(vault, copyId, cancellation);
        if (isIncomplete)
        {
            await CopyManifests.DeleteAsync(vault, copyId, cancellation);
            var inventory = await Inventory.ReadAsync(vault, cancellation);
            if (inventory.NameOf(copyId) is not null)
            {
                await inventory.UnnameAsync(copyId, cancellation);
            }
        }

        File.Delete(IdFile);
        Directory.Delete(order.Scratch);
    }

    [GeneratedRegex(@"\A[0-9A-Za-z-]{1,64}\z")]
    private static partial Regex IdPattern();
}
