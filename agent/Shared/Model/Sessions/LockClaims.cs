namespace MySqlHa.Model;

/// <summary>Who a client is, as far as a proxy can tell.</summary>
/// <param name="Process">The connection attribute _pid; empty: the driver sends none.</param>
public sealed record ClientJob(string Address, string User, string Process)
{
    /// <summary>Whether one may work under a named lock that the other holds.</summary>
    public bool IsRelatedTo(ClientJob other) =>
        Address == other.Address && (User == other.User || (Process.Length > 0 && Process == other.Process));
}

/// <summary>A session of this job may hold a named lock on the server of this term: see <see cref="SessionTerms"/>.</summary>
/// <param name="Loss">Not 0: the lock is lost. It numbers the losses of one proxy.</param>
public sealed record LockClaim(ClientJob Job, long Term, long Loss);

/// <summary>All claims of one proxy. Agents pass them on to the others.</summary>
public sealed record LockClaims(Guid Run, long Version, IReadOnlyList<LockClaim> Claims);
