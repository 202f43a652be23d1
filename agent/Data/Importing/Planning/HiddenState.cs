using System.Text;
using MySqlHa.Administration;
using MySqlHa.Model;

namespace MySqlHa.Importing;

/// <summary>Warns of statements that load without an error, and then behave differently than on the old server.</summary>
internal static class HiddenState
{
    private const string StopWordRemedy = "set them before the import, as docs/operation/hidden-state.md says";

    public static void OfSchema(Tokens t, string name, Findings warnings)
    {
        // SHOW CREATE prints this option as a comment.
        if (t.Statement.Text.Span.IndexOf("/* READ ONLY = 1 */"u8) >= 0)
        {
            warnings.Add(t.Place, $"the schema {Quoted.Of(name)} was READ ONLY; after the import, run ALTER SCHEMA … READ ONLY = 1");
        }

        var encryption = t.Skip(t.Find("ENCRYPTION") + 1, "=");
        if (t.Lower(encryption) == "y")
        {
            warnings.Add(
                t.Place,
                $"new tables in the schema {Quoted.Of(name)} need a keyring, which the cluster lacks; run ALTER SCHEMA … ENCRYPTION = 'N'");
        }
    }

    public static void OfCode(Tokens t, KnownObject code, string sqlMode, Findings warnings)
    {
        if (code.Kind != "VIEW" && OtherEngines.FailsIn(Encoding.Latin1.GetString(t.Statement.Text.Span), sqlMode))
        {
            warnings.Add(t.Place, $"{code} names an engine that the cluster refuses, and will fail; {OtherEngines.Remedy}");
        }
    }

    /// <summary>With this parser, MySQL's stop words hide all text that has an 'a' or an 'i', so most users switch them off.</summary>
    public static void OfIndexes(Tokens t, Findings warnings)
    {
        for (var at = t.Find("PARSER"); at < t.Count; at = t.Find("PARSER", at + 1))
        {
            if (t.Lower(at + 1) == "ngram")
            {
                warnings.Add(
                    t.PlaceOf(at),
                    $"an ngram index gets the cluster's stop words, because no dump has its own; if it had others, {StopWordRemedy}");
            }
        }
    }

    public static void OfSettings(Tokens t, Findings warnings)
    {
        if (t.Has("INNODB_FT_ENABLE_STOPWORD") || t.Has("INNODB_FT_USER_STOPWORD_TABLE"))
        {
            warnings.Add(t.Place, $"a session's stop words do not reach the followers, whose searches will differ; {StopWordRemedy}");
        }
    }
}
