using System.Security.Cryptography;
using System.Text;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>The node's id: created once, and kept for ever.</summary>
internal static class NodeIdentity
{
    /// <summary>
    /// Throws <see cref="StorageException"/> if the file contains anything but an id, because a node must never change its identity.
    /// </summary>
    public static NodeId LoadOrMake(string path)
    {
        if (DurableFile.Read(path) is { } kept)
        {
            var text = Encoding.ASCII.GetString(kept).Trim();
            return NodeId.TryParse(text, out var id)
                ? id
                : throw new StorageException(
                    $"{path}: '{text}' is not a node id (32 hex digits). "
                    + "Restore the file; with another id this node would not be a member of its cluster");
        }

        var made = NodeId.From(RandomNumberGenerator.GetBytes(16));
        DurableFile.WriteAtomically(path, Encoding.ASCII.GetBytes(made.Hex + "\n"), DurableFile.Private);
        return made;
    }
}
