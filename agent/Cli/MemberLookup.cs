using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>Finds the member that the user means.</summary>
internal static class MemberLookup
{
    /// <summary>Returns the matching member. If none or several match, throws an error that lists them.</summary>
    public static MemberView Find(ClusterView view, string text)
    {
        var (member, why) = MemberWords.Find(view, text);
        return member ?? throw new ClientException(ExitCodes.Usage, why);
    }
}
