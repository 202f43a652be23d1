using System.Text.Json.Serialization;

namespace MySqlHa.Model;

/// <summary>How a request ended. After <c>Unknown</c>, check the state before you try again.</summary>
public enum OperatorOutcome
{
    Done,
    Refused,
    Unknown,
}

public sealed record OperatorAnswer(OperatorOutcome Outcome, Reason Reason)
{
    /// <summary>What was found on the source of a link.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LinkFindings? Findings { get; init; }

    /// <summary>Work that outlasts this refusal. The same request gets its result, if it is repeated at once.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JobProgress? Job { get; init; }

    /// <summary>The data of a standby that was to be promoted.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PromotionView? Promotion { get; init; }

    /// <summary>The account that was created or changed; null: the request was about none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? User { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Password { get; init; }

    /// <summary>The tools' accounts, if they were requested.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<UserView>? Users { get; init; }

    /// <summary>The server's load, if it was requested.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ServerLoad? Load { get; init; }

    /// <summary>The history of the load, if it was requested.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PastLoad? Past { get; init; }

    /// <summary>The history that another agent has asked for.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public HistoryCopy? HistoryCopy { get; init; }

    /// <summary>The slow query log, if it was requested.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SlowLog? SlowLog { get; init; }

    /// <summary>The rotation that was begun or finished.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PasswordRotation? Rotation { get; init; }

    /// <summary>The backups, if they were requested.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BackupsView? Backups { get; init; }

    /// <summary>The comparison, if one was requested.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ComparisonView? Comparison { get; init; }

    /// <summary>The stop words of a table, if a follower asked for them and they could be read.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? StopWords { get; init; }

    /// <summary>For the leader's agent: the <see cref="ServerNotes.ToolLogins"/> after a login has changed; null: none has.</summary>
    [JsonIgnore]
    public string? ToolLogins { get; init; }

    /// <summary>Leaves the password out, because this text is logged.</summary>
    public override string ToString() => $"{Outcome}: {Reason.Text} [{Reason.Code}]";
}

/// <summary>A tool's account, or on request any account that is not the cluster's own.</summary>
/// <param name="For">One of <see cref="UserRules.Purposes"/>; for other accounts "application" or "sql".</param>
/// <param name="Schema">See <see cref="AddUserRequest.Schema"/>.</param>
public sealed record UserView(string Name, string For, string? Schema)
{
    /// <summary>Null: any host.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Host { get; init; }

    /// <summary>On each node; null: no limit of its own.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? MaxConnections { get; init; }

    /// <summary>It cannot log in, like a role.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Locked { get; init; }
}
