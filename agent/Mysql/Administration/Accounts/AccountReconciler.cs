using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>The accounts that a leader's server has to have.</summary>
/// <param name="OwnsRoot">The cluster created <c>root@localhost</c>; false: it belongs to the owner of adopted data.</param>
/// <param name="TrustsCreators">Nobody has set log_bin_trust_function_creators.</param>
/// <param name="NewPassword">Creates a long random password.</param>
/// <param name="SaltedPassword">Derives the application's password from the salt of a rotation.</param>
public sealed record AccountOrder(
    ClusterAccounts Accounts, bool OwnsRoot, bool TrustsCreators, Func<string> NewPassword, Func<string, string> SaltedPassword)
{
    /// <summary>Another cluster takes the writes, so corrections stay out of the binary log.</summary>
    public bool IsStandby { get; init; }
}

/// <summary>
/// Keeps the accounts on a leader as the cluster needs them: each has the rights of this version, no account of a user locks followers out,
/// and no unknown replica acknowledges commits.
/// </summary>
public sealed class AccountReconciler(ServerAccess access, ChangeReaders readers) : IAsyncDisposable
{
    private const string Root = "'root'@'localhost'";
    private const int NoSuchGrant = 1141;
    private readonly HashSet<string> _droppedLocally = [];
    private readonly NewNames _patterns = new();
    private MysqlSession _session = new(access);
    private bool _allowsComparisons;
    private bool _allowsInspecting;
    private bool _hasReducedAdopted;
    private string _problem = "";

    /// <summary>Checks the accounts once and corrects them. Returns notices for operators.</summary>
    public async Task<ImmutableArray<Reason>> ReconcileAsync(AccountOrder order, CancellationToken cancellation)
    {
        var seen = await RowAsync(AccountStatements.State, cancellation);
        if (seen.Flag("closed"))
        {
            return [];
        }

        if (order.TrustsCreators && !seen.Flag("trusts_creators"))
        {
            await DoAsync(_session, AccountStatements.TrustCreators, cancellation);
        }

        // The count of acknowledging followers included such readers.
        var endedReaders = await _session.UseAsync(readers.EndAsync, cancellation);
        var acknowledged = !endedReaders && seen.Flag("acknowledged") && !order.IsStandby;
        ImmutableArray<Reason> notices = [];
        if (seen.Number("rights") >= Rights.Version)
        {
            notices = await _session.UseAsync(
                connection => CorrectAsync(connection, order, acknowledged), cancellation);
        }
        else if (acknowledged)
        {
            notices = await UpgradeRightsAsync(order, cancellation);
        }

        return notices.AddRange(readers.TakeNotices());
    }

    /// <summary>Uses the same connection, because it has all rights.</summary>
    public Task<OperatorAnswer> HandleUserAsync(UserRequest request, AccountOrder order, CancellationToken cancellation) =>
        _session.UseAsync(connection => AnswerAsync(connection, request, order), cancellation);

    public ValueTask DisposeAsync() => _session.DisposeAsync();

    private static async Task<OperatorAnswer> AnswerAsync(DbConnection connection, UserRequest request, AccountOrder order)
    {
        switch (request)
        {
            case AddUserRequest add:
                return await ToolAccounts.AddAsync(connection, add, order.NewPassword());
            case RemoveUserRequest remove:
                return await ToolAccounts.RemoveAsync(connection, remove.Name);
            case UserPasswordRequest change:
                var password = order.NewPassword();
                return await ToolAccounts.ChangePasswordAsync(connection, change.Name, password);
            case RepairUserRequest repair:
                var application = await ApplicationPassword.CurrentAsync(connection, order);
                return await ToolAccounts.RepairAsync(connection, application, repair.Password);
            case RotatePasswordRequest:
                return await ApplicationPassword.RotateAsync(connection, order);
            case FinishRotationRequest:
                return await ApplicationPassword.FinishAsync(connection, order);
            case ListUsersRequest list:
                return await ToolAccounts.AnswerListAsync(connection, list.All, order.Accounts.Application?.User);
            default:
                throw new InvalidOperationException($"unknown request type {request.GetType().Name}");
        }
    }

    /// <summary>
    /// Gives the accounts of an older cluster the rights of this version, once. All of it is replicated, and may be repeated.
    /// </summary>
    private async Task<ImmutableArray<Reason>> UpgradeRightsAsync(AccountOrder order, CancellationToken cancellation)
    {
        var known = await RowAsync(AccountStatements.HasRights, cancellation);
        var able = known.Number("n") > 0;
        order = order with { OwnsRoot = order.OwnsRoot && known.Number("root") > 0 };
        var agent = AccountStatements.Account(order.Accounts.Agent.User, "localhost");
        if (order.OwnsRoot)
        {
            await AsRootAsync(order, able ? [] : Rights.Agent(agent), cancellation);
        }
        else if (!able)
        {
            return ReportOnce(
                "the accounts of this cluster keep the rights of an earlier version until each mysqld has been restarted once:"
                + " mysqlha restart-mysqld --rolling --all");
        }

        // A session keeps the rights that its account had when the session began.
        var old = _session;
        _session = new MysqlSession(access);
        await old.DisposeAsync();
        _ = await _session.UseAsync(async connection =>
        {
            foreach (var statement in await StatementsAsync(connection, order))
            {
                await connection.ExecuteAsync(statement);
            }

            await connection.ExecuteAsync(AccountStatements.InForce(agent));
            return default(Nothing);
        }, cancellation);
        return [new Reason(EventCodes.RightsRenewed, "the accounts of the cluster have the rights of this version now")];
    }

    private ImmutableArray<Reason> ReportOnce(string problem)
    {
        var before = _problem;
        _problem = problem;
        return before == problem ? [] : [new Reason(EventCodes.RightsPending, problem)];
    }

    private static async Task<List<string>> StatementsAsync(DbConnection connection, AccountOrder order)
    {
        var statements = new List<string>();
        var application = order.Accounts.Application;
        MysqlAccount?[] possible = [order.Accounts.Cloning, order.Accounts.Election, application];
        var accounts = possible.OfType<MysqlAccount>().ToList();
        var existing = AccountStatements.Named(accounts.Select(a => a.User));
        foreach (var row in await connection.QueryAsync(existing))
        {
            var account = accounts.First(a => a.User == row.Text("user"));
            var user = AccountStatements.Account(account.User, "%");
            if (account == application)
            {
                statements.AddRange(Rights.Application(user));
            }
            else if (!row.Flag("shielded"))
            {
                statements.Add($"ALTER USER {user} IDENTIFIED BY {Sql.Quoted(account.Password)}");
                statements.Add($"ALTER USER {user} DISCARD OLD PASSWORD");
                statements.Add(Rights.Shield(user));
            }
        }

        if (order.OwnsRoot)
        {
            statements.AddRange(Rights.Root(Root));
        }

        return [.. await ShieldsAsync(connection, application), .. statements];
    }

    /// <summary>The administrators of an adopted server must not be altered or impersonated by the application's account.</summary>
    internal static async Task<IEnumerable<string>> ShieldsAsync(DbConnection connection, MysqlAccount? application) =>
        from row in await connection.QueryAsync(AccountStatements.Administrators)
        where row.Text("user") != application?.User
        select Rights.Shield(AccountStatements.Account(row));

    /// <summary>Nobody knows root's password, so the agent can set one, log in as root, and lock root again afterwards.</summary>
    private async Task AsRootAsync(AccountOrder order, IEnumerable<string> statements, CancellationToken cancellation)
    {
        var password = order.NewPassword();
        _ = await _session.UseAsync(async connection =>
        {
            await connection.UnloggedAsync($"ALTER USER {Root} IDENTIFIED BY {Sql.Quoted(password)} ACCOUNT UNLOCK");
            return default(Nothing);
        }, cancellation);
        var asRoot = access with { User = "root", Password = password, IsUnlogged = false };
        await using var root = new MysqlSession(asRoot);
        foreach (var statement in statements)
        {
            await DoAsync(root, statement, cancellation);
        }

        try
        {
            await DoAsync(root, Rights.NoProxy(Root), cancellation);
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) == NoSuchGrant)
        {
            // The privilege was already revoked.
        }
    }

    private async Task<ImmutableArray<Reason>> CorrectAsync(DbConnection connection, AccountOrder order, bool acknowledged)
    {
        var notices = await DropShadowingAsync(connection, order, acknowledged);
        if (acknowledged)
        {
            await readers.ReplicateAsync(connection);
            await AllowComparisonsAsync(connection, order.Accounts.Cloning.User);
            if (!_allowsInspecting && order.Accounts.Application is { } application)
            {
                _allowsInspecting = true;
                await ToolAccounts.AllowInspectingAsync(connection, application.User, always: false);
            }
        }

        if (acknowledged && !order.OwnsRoot && !_hasReducedAdopted)
        {
            var notes = await AdoptedRights.CatchUpAsync(connection, order.Accounts);
            notices = notices.AddRange(notes.Select(note => new Reason(EventCodes.AdoptNote, $"{note}. Remedy: {AdoptedRights.Remedy}")));
            _hasReducedAdopted = true;
        }

        var granted = await connection.QueryAsync(AccountStatements.PatternGrants);
        var patterns = _patterns.Among(granted.Select(r => r.Text("name")));
        if (patterns is not null)
        {
            notices = notices.Add(new Reason(
                EventCodes.GrantPattern,
                $"names of schemas are taken literally, so these grants match no others: {patterns}."
                + @" Run GRANT … ON `NAME`.* for each schema, without \ and %, and revoke the pattern"));
        }

        return notices;
    }

    /// <summary>For data of earlier versions. Each leader does this for itself.</summary>
    private async Task AllowComparisonsAsync(DbConnection connection, string user)
    {
        if (_allowsComparisons)
        {
            return;
        }

        var allowed = await connection.RowAsync(AccountStatements.MayCompare(user));
        if (allowed.Number("n") == 0)
        {
            var account = AccountStatements.Account(user, "%");
            await connection.UnloggedAsync([.. Rights.Comparing(account)]);
        }

        _allowsComparisons = true;
    }

    private async Task<ImmutableArray<Reason>> DropShadowingAsync(DbConnection connection, AccountOrder order, bool acknowledged)
    {
        var notices = ImmutableArray.CreateBuilder<Reason>();
        var strangers = await connection.QueryAsync(AccountStatements.Shadowing);
        foreach (var row in strangers.Where(r => r.Text("user") != order.Accounts.Application?.User))
        {
            var account = AccountStatements.Account(row);
            var drop = AccountStatements.Drop(account);
            if (acknowledged)
            {
                await connection.ExecuteAsync(drop);
                _ = _droppedLocally.Remove(account);
            }
            else
            {
                // This account may already lock followers out, and then no follower would acknowledge that it is dropped.
                await connection.UnloggedAsync(drop);
                _ = _droppedLocally.Add(account);
            }

            notices.Add(new Reason(
                EventCodes.AccountDropped,
                $"the account {PlainText.OneLine(account)} was dropped: it would match members when they log in, and lock them out"));
        }

        if (acknowledged)
        {
            foreach (var account in _droppedLocally.ToList())
            {
                await connection.ExecuteAsync(AccountStatements.Drop(account)); // on the followers too
                _ = _droppedLocally.Remove(account);
            }
        }

        return notices.ToImmutable();
    }

    private Task<Row> RowAsync(string query, CancellationToken cancellation) =>
        _session.UseAsync(connection => connection.RowAsync(query), cancellation);

    private static Task DoAsync(MysqlSession session, string statement, CancellationToken cancellation) =>
        session.UseAsync(async connection =>
        {
            await connection.ExecuteAsync(statement);
            return default(Nothing);
        }, cancellation);
}
