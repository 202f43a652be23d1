using System.Data.Common;

namespace MySqlHa.Connections;

/// <summary>Turns the result or the exception of work on a server into an <see cref="Outcome{T}"/>.</summary>
public static class Outcomes
{
    public static Task<Outcome<T>> RunAsync<T>(MysqlSession session, Func<DbConnection, Task<T>> work, CancellationToken cancellation) =>
        OfAsync(() => session.UseAsync(work, cancellation), () => session.LastSql);

    /// <summary>Runs statements that return nothing.</summary>
    public static Task<Outcome<Nothing>> ExecuteAsync(MysqlSession session, string sql, CancellationToken cancellation)
    {
        return RunAsync(session, SendAsync, cancellation);

        async Task<Nothing> SendAsync(DbConnection connection)
        {
            await connection.ExecuteAsync(sql);
            return default;
        }
    }

    public static async Task<Outcome<T>> OfAsync<T>(Func<Task<T>> work, Func<string> lastAsked)
    {
        try
        {
            return new Outcome<T>.Done(await work());
        }
        catch (RefusedException e)
        {
            return new Outcome<T>.Refused(e.Refusal);
        }
        catch (OperationCanceledException)
        {
            return new Outcome<T>.Unknown(
                "The server did not answer in time: the request may have taken effect, or may still do so"
                + $" (last statement: '{lastAsked()}').");
        }
        catch (DbException e) when (MysqlSession.IsServersAnswer(e))
        {
            return new Outcome<T>.Failed(MysqlDriver.ErrorNumber(e), e.Message);
        }
        catch (Exception e) when (MysqlDriver.IsFailure(e))
        {
            var cause = e.GetBaseException().Message;
            return new Outcome<T>.Unknown($"The connection to the server broke: {cause}");
        }
    }
}
