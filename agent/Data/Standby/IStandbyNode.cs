using System.Collections.Immutable;
using MySqlHa.Administration;
using MySqlHa.Backups;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Standby;

/// <summary>What the steps for standbys need from the agent.</summary>
public interface IStandbyNode : IBackupNode
{
    /// <summary>What verifies this cluster's servers, as PEM.</summary>
    string Authority { get; }

    /// <summary>How long a client's session may keep the primary's transactions from being applied.</summary>
    TimeSpan ReaderPatience { get; }

    string ClientUser { get; }

    /// <summary>Statements that give data this cluster's own accounts, and leave the application's as it is.</summary>
    IReadOnlyList<string> OwnAccounts { get; }

    /// <summary>The application's account with the password of this rotation.</summary>
    MysqlAccount ApplicationWith(ApplicationPassword password);

    InheritedLogin Seal(string salt, string password);

    /// <summary>Those settings of agent.yaml that decide results, or could be set for a whole cluster too.</summary>
    ImmutableSortedDictionary<string, string> SettingsInFile { get; }

    /// <summary>Sends a request to this cluster, in the name of its primary.</summary>
    Task<OperatorAnswer> AskAsPrimaryAsync(OperatorRequest request, CancellationToken cancellation);
}
