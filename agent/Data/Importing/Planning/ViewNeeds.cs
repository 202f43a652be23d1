using MySqlHa.Administration;
using MySqlHa.Model;

namespace MySqlHa.Importing;

/// <summary>Finds what a view needs and a dump often lacks. It knows the form in which servers print views.</summary>
internal static class ViewNeeds
{
    /// <summary>Notes missing tables and stored functions as obstacles. Returns the functions that have to be built in.</summary>
    public static List<string> Check(Tokens t, KnownObject view, Plan plan)
    {
        var functions = new List<string>();
        var hasCommonTables = t.Has("WITH")
            && t[t.Find("WITH") + 1] is not ("CASCADED" or "LOCAL" or "CHECK" or "ROLLUP");
        if (!plan.Inventory.KnowsObjects || hasCommonTables)
        {
            return functions;
        }

        // The depths at which FROM names tables, unlike that in TRIM(x FROM y).
        var selects = new HashSet<int>();
        for (var at = t.Find("AS"); at < t.Count; at++)
        {
            if (t[at] == "SELECT")
            {
                _ = selects.Add(t.Depth(at));
            }
            else if (t[at] == ")")
            {
                _ = selects.Remove(t.Depth(at) + 1);
            }

            var isCall = t[at + 1] == "(" && t.TouchesNext(at) && t[at - 1] is not (")" or "AS");
            if (t[at] == "JOIN" || (t[at] == "FROM" && selects.Contains(t.Depth(at))))
            {
                var name = at + 1;
                while (t[name] == "(")
                {
                    name++;
                }

                Require(
                    "TABLE",
                    t[name + 1] == "." ? name + 2 : name,
                    "import that first, or remove the view");
            }
            else if (isCall && IsMissing("FUNCTION", at))
            {
                Require("FUNCTION", at, "make the dump with --routines");
                if (t[at].Contains('_') && t[at - 1] != ".")
                {
                    functions.Add(t[at]);
                }
            }
        }

        return functions;

        TableName Name(int at) =>
            new(t[at - 1] == "." ? t.Name(at - 2) : view.Name.Schema, t.Name(at));

        bool IsMissing(string kind, int at) =>
            UserSchemas.Include(Name(at).Schema) && plan.Inventory.Find(kind, Name(at)) is null;

        void Require(string kind, int at, string remedy)
        {
            if (t[at] == "`" && IsMissing(kind, at))
            {
                plan.Obstacles.Add(
                    t.PlaceOf(at),
                    $"{view} uses {new KnownObject(kind, Name(at))}, which does not exist; {remedy}");
            }
        }
    }
}
