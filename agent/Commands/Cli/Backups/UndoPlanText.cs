using MySqlHa.Backups;
using static System.FormattableString;

namespace MySqlHa.Cli;

/// <summary>The plan of an undo in words.</summary>
internal static class UndoPlanText
{
    /// <summary>Continues "This reverses".</summary>
    public static string Subject(UndoPlan plan) => plan.First == plan.Last
        ? $"{plan.First}"
        : Invariant($"{plan.Transactions:N0} of the transactions from {plan.First}, to {plan.Last}");

    public static IEnumerable<string> Notes(UndoPlan plan)
    {
        if (plan.Undone > 0)
        {
            yield return Invariant($"{plan.Undone:N0} more changes are undone already.");
        }

        if (plan.Parts > 0)
        {
            yield return Invariant($"The filter reverses only a part of {plan.Parts:N0} of the transactions. Their other changes stay.");
        }

        if (plan.KeptDdl > 0)
        {
            yield return Invariant($"{plan.KeptDdl:N0} statements about new tables, stored code or accounts stay.");
        }

        yield return "Values that later transactions derived from the wrong ones stay.";
    }
}
