using Microsoft.AspNetCore.Http;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>
/// An operation of <c>/v1</c>: its path, parameters, body and answer. Both the routes and the OpenAPI document are made from it.
/// </summary>
internal sealed record V1Operation
{
    /// <summary>The problem of every operation with a member in its path.</summary>
    public static readonly IReadOnlyDictionary<int, string> NoMember = new Dictionary<int, string>
    {
        [404] = "no-such-member: no member has this name, or more than one",
    };

    /// <summary>The operationId in the OpenAPI document, from which generated clients take their method names.</summary>
    public required string Id { get; init; }
    public required string Method { get; init; }
    public required string Path { get; init; }
    public required string Summary { get; init; }

    /// <summary>The command that does the same; null: there is none.</summary>
    public string? Command { get; init; }

    public Need Need { get; init; } = Need.Read;
    public IReadOnlyList<V1Parameter> Query { get; init; } = [];

    /// <summary>The allowed properties; null: it takes no body.</summary>
    public IReadOnlyList<BodyProperty>? Body { get; init; }

    /// <summary>The schema of the answer to a successful request, with [] at the end for a list; null: any object.</summary>
    public required string? Answer { get; init; }

    /// <summary>The other media types of the answer.</summary>
    public IReadOnlyList<string> AlsoAs { get; init; } = [];

    /// <summary>Problems of this operation, by status, in addition to those that every path can have.</summary>
    public IReadOnlyDictionary<int, string> Problems { get; init; } =
        new Dictionary<int, string>();

    /// <summary>Handles an operation that only reads; otherwise null.</summary>
    public Func<V1Endpoints, HttpContext, Task>? Read { get; init; }

    /// <summary>Makes the request of an operation that asks the cluster for something; otherwise null.</summary>
    public Func<V1Request, OperatorRequest>? Ask { get; init; }

    /// <summary>Whether it always requests a change. An operation that has a dry run may only read.</summary>
    public bool AlwaysChanges => Ask is not null && Body?.Any(b => b.Name == "dryRun") != true;

    public bool HasMember => Path.Contains("{member}", StringComparison.Ordinal);
}

/// <param name="Schema">As JSON.</param>
internal sealed record V1Parameter(string Name, string Description, string Schema);
