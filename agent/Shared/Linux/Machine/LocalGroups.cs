using System.Globalization;

namespace MySqlHa.Linux;

/// <summary>Who belongs to the groups of this machine.</summary>
/// <param name="passwd">The lines of /etc/passwd.</param>
/// <param name="groups">The lines of /etc/group.</param>
public sealed class LocalGroups(IEnumerable<string> passwd, IEnumerable<string> groups)
{
    private const uint Root = 0;

    private readonly List<string[]> _users = Entries(passwd);
    private readonly List<string[]> _groups = Entries(groups);

    public static LocalGroups OfMachine() => new(Lines("/etc/passwd"), Lines("/etc/group"));

    /// <summary>Whether no user but root and this one belongs to a group.</summary>
    public bool HasOnlyRootAnd(FileOwner self, uint group)
    {
        var entries = _groups.FindAll(entry => Number(entry[2]) == group);
        if (entries.Count == 0)
        {
            // A directory service may know members. By convention, a user's own group with the user's number has none.
            var isPrivate = group == self.Group && group == self.User;
            return group == Root || isPrivate;
        }

        // Some systems give root's group to accounts that cannot log in, such as sync and halt.
        var byLogin = _users.Where(user => group != Root && Number(user[3]) == group).Select(user => Number(user[2]));
        var names = entries.SelectMany(entry => entry[3].Split(',', StringSplitOptions.RemoveEmptyEntries));
        return byLogin.Concat(names.Select(UserNamed)).All(user => user == Root || user == self.User);
    }

    private static string[] Lines(string path) => File.Exists(path) ? File.ReadAllLines(path) : [];

    private static List<string[]> Entries(IEnumerable<string> lines) =>
        [.. lines.Select(line => line.Split(':')).Where(fields => fields.Length >= 4)];

    private static uint? Number(string text) => uint.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    private uint? UserNamed(string name) => _users.Find(user => user[0] == name) is { } found ? Number(found[2]) : null;
}
