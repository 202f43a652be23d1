using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Verification;

/// <summary>
/// Compares the stop words of full-text tables. Only an agent's own account can read them, so the leader's agent is asked.
/// </summary>
/// <param name="askLeader">Sends a request for the table's stop words, which the leader passes to <see cref="AnswerAsync"/>.</param>
/// <param name="catchUp">Waits until the follower has what the leader has now.</param>
public sealed class StopWordComparison(TableReader local, Func<TableName, Task<OperatorAnswer>> askLeader, Func<Task> catchUp)
{
    public static async Task<OperatorAnswer> AnswerAsync(TableReader leader, TableName table) =>
        new(OperatorOutcome.Done, new Reason(RequestCodes.Compared, "the stop words were read"))
        {
            StopWords = await StopWords.OfAsync(leader, table),
        };

    /// <summary>Adds the result to that for the table's rows and definition.</summary>
    public async Task<Verdict> AddToAsync(Verdict verdict)
    {
        var table = verdict.Object.FullName();
        var answer = await askLeader(table);
        await catchUp();
        var theirs = answer.StopWords;
        var ours = await StopWords.OfAsync(local, table);
        if (theirs is not null && theirs == ours)
        {
            return verdict;
        }

        var isSettled = theirs is not null && ours is not null && theirs == (await askLeader(table)).StopWords;
        if (!isSettled)
        {
            return verdict with { Skipped = "its stop words could not be read, or have just changed" };
        }

        if (theirs == StopWords.NoIndex || ours == StopWords.NoIndex)
        {
            return verdict;
        }

        var what = $"has other stop words ({ours}) than on the leader ({theirs})";
        return verdict with { Difference = new DifferenceView(verdict.Object.ToString(), what) };
    }
}
