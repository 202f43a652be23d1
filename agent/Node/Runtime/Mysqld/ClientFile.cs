using System.Text;
using MySqlHa.Connections;
using MySqlHa.Linux;

namespace MySqlHa.Runtime;

/// <summary>
/// Writes the option file with the login of the application's account, for people and scripts: <c>mysql --defaults-extra-file=…</c>. Mode
/// 0600.
/// </summary>
internal static class ClientFile
{
    /// <param name="rotation">Tells which of several nodes' files is the newest; null: this is the first password.</param>
    public static void Write(string path, MysqlAccount account, long? rotation = null)
    {
        var text = $"[client]\nuser={account.User}\npassword={account.Password}\n" + (rotation is null ? "" : $"# rotation {rotation}\n");
        if (!File.Exists(path) || File.ReadAllText(path) != text)
        {
            DurableFile.WriteAtomically(path, Encoding.ASCII.GetBytes(text), DurableFile.Private);
        }
    }
}
