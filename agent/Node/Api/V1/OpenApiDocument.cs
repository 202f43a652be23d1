using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>
/// The OpenAPI 3.1 document of <c>/v1</c>. It is generated from the operations that define the routes, and from the types of the responses,
/// so it cannot differ from them.
/// </summary>
internal static class OpenApiDocument
{
    private const string Problem = nameof(ProblemDocument);
    private const string Json = "application/json";
    private const string ProblemJson = "application/problem+json";

    // Strict, because the schemas describe what is written. That numbers are also accepted as strings matters only for reading.
    private static readonly ViewJson Written = new(new JsonSerializerOptions(ViewJson.Default.Options)
    {
        NumberHandling = JsonNumberHandling.Strict,
    });

    private static readonly V1Parameter MemberInPath = new(
        "member", "Number, name, address, id, or the beginning of an id", """{"type":"string"}""");

    private static readonly JsonTypeInfo[] Types =
    [
        Written.ClusterView, Written.MemberView, Written.EpochView, Written.Explanation,
        Written.AuditView, Written.ClusterEvent, Written.GroupView, Written.ConfigurationView,
        Written.Trend, Written.RollingView, Written.OperatorAnswer, Written.Reason,
        Written.ConnectView, Written.NodeReport, ApiJson.Default.ProblemDocument, ApiJson.Default.OutcomeProblem,
    ];

    public static byte[] Bytes { get; } =
        JsonSerializer.SerializeToUtf8Bytes(Make(), ApiJson.Default.JsonObject);

    private static JsonObject Make()
    {
        var exporting = new JsonSchemaExporterOptions
        {
            TreatNullObliviousAsNonNullable = true,
            TransformSchemaNode = Transform,
        };
        var schemas = new JsonObject();
        foreach (var type in Types)
        {
            schemas[type.Type.Name] = JsonSchemaExporter.GetJsonSchemaAsNode(type, exporting);
        }

        var paths = new JsonObject();
        foreach (var path in V1.All.GroupBy(o => o.Path))
        {
            var methods = new JsonObject();
            foreach (var operation in path)
            {
                methods.Add(operation.Method.ToLowerInvariant(), OperationOf(operation));
            }

            paths[path.Key] = methods;
        }

        return new JsonObject
        {
            ["openapi"] = "3.1.0",
            ["info"] = new JsonObject
            {
                ["title"] = "MySqlHaStack",
                ["version"] = "1",
                ["summary"] = "A MySQL cluster that repairs itself; every node answers",
                ["license"] = new JsonObject { ["name"] = "see LICENSE", ["url"] = "about:blank" },
            },
            ["servers"] = new JsonArray(new JsonObject { ["url"] = "/" }),
            ["paths"] = paths,
            ["components"] = new JsonObject
            {
                ["schemas"] = schemas,
                ["securitySchemes"] = new JsonObject
                {
                    ["token"] = new JsonObject
                    {
                        ["type"] = "http",
                        ["scheme"] = "bearer",
                        ["description"] =
                            "A token of role read or admin, over TLS or from the node itself. "
                            + "The ring's token has the role admin.",
                    },
                },
            },
        };
    }

    private static JsonObject OperationOf(V1Operation operation)
    {
        var described = new JsonObject
        {
            ["operationId"] = operation.Id,
            ["summary"] = operation.Summary,
        };
        if (operation.Command is { } command)
        {
            described["x-mysqlha-command"] = command;
        }

        // An empty requirement ({}) means that no token is needed: for reading, unless configured otherwise, and for a dry run.
        described["security"] = operation switch
        {
            { Need: Need.Nothing } => new JsonArray(),
            { AlwaysChanges: true } or { Need: Need.Admin } => new JsonArray(TokenOnly()),
            _ => new JsonArray(new JsonObject(), TokenOnly()),
        };
        var parameters = new JsonArray();
        if (operation.HasMember)
        {
            parameters.Add((JsonNode)ParameterOf("path", MemberInPath));
        }

        foreach (var query in operation.Query)
        {
            parameters.Add((JsonNode)ParameterOf("query", query));
        }

        if (parameters.Count > 0)
        {
            described["parameters"] = parameters;
        }

        if (operation.Body is { } body)
        {
            described["requestBody"] = new JsonObject
            {
                ["required"] = body.Any(b => b.Needed),
                ["content"] = Content(Json, SchemaOf(body)),
            };
        }

        described["responses"] = AnswersOf(operation);
        return described;
    }

    private static JsonObject AnswersOf(V1Operation operation)
    {
        var success = operation.Ask is null ? "The requested resource" : "Done";
        var answers = new JsonObject
        {
            ["200"] = Answer(success, operation.Answer, Json, operation.AlsoAs),
        };
        var problems = new SortedDictionary<int, string>(operation.Problems.ToDictionary())
        {
            [400] = "bad-query, bad-request: a part of the request is not understood",
            [401] = "token-missing, token-unknown: a token is needed",
            [403] = "role-missing, token-in-plain, tls-required, other-site: "
                + "not allowed with this token, or not in this way",
        };
        if (operation.Ask is not null)
        {
            answers["409"] = Outcome("Refused, with the reason; nothing was done");
            answers["504"] = Outcome("The result is unknown: check before you repeat the request");
            problems[413] = "bad-request: the body is too long";
            problems[415] = "not-json: the body has to be application/json";
        }

        foreach (var (status, text) in problems)
        {
            answers[$"{status}"] = Answer(text, Problem, ProblemJson, []);
        }

        return answers;
    }

    private static JsonObject Outcome(string description) =>
        Answer(description, nameof(OutcomeProblem), ProblemJson, []);

    private static JsonObject Content(string media, JsonObject schema) =>
        new() { [media] = new JsonObject { ["schema"] = schema } };

    private static JsonObject Answer(
        string description, string? schema, string media, IReadOnlyList<string> others)
    {
        var content = Content(media, SchemaOf(schema));
        foreach (var other in others)
        {
            content[other] = new JsonObject { ["schema"] = new JsonObject { ["type"] = "string" } };
        }

        return new JsonObject { ["description"] = description, ["content"] = content };
    }

    private static JsonObject SchemaOf(string? name) => name switch
    {
        null => new JsonObject { ["type"] = "object" },
        [.. var item, '[', ']'] => new JsonObject { ["type"] = "array", ["items"] = Reference(item) },
        _ => Reference(name),
    };

    private static JsonObject SchemaOf(IReadOnlyList<BodyProperty> body)
    {
        var properties = body.Select(b => KeyValuePair.Create(b.Name, (JsonNode?)b.SchemaNode));
        var schema = new JsonObject
        {
            ["type"] = "object",
            ["properties"] = new JsonObject(properties),
            ["additionalProperties"] = false,
        };
        var needed = body.Where(b => b.Needed).Select(b => (JsonNode?)b.Name).ToArray();
        if (needed.Length > 0)
        {
            schema["required"] = new JsonArray(needed);
        }

        return schema;
    }

    private static JsonObject ParameterOf(string where, V1Parameter parameter) => new()
    {
        ["name"] = parameter.Name,
        ["in"] = where,
        ["required"] = where == "path",
        ["description"] = parameter.Description,
        ["schema"] = JsonNode.Parse(parameter.Schema),
    };

    private static JsonObject TokenOnly() => new() { ["token"] = new JsonArray() };

    private static JsonObject Reference(string name) =>
        new() { ["$ref"] = $"#/components/schemas/{name}" };

    /// <summary>Refers to types that have a schema of their own by name, and describes types that are written as strings.</summary>
    private static JsonNode Transform(JsonSchemaExporterContext context, JsonNode schema)
    {
        var type = Nullable.GetUnderlyingType(context.TypeInfo.Type) ?? context.TypeInfo.Type;
        var isNullableValue = type != context.TypeInfo.Type;
        var isNullableSet = type == typeof(GtidSet) && context.PropertyInfo is { IsGetNullable: true };
        var mayBeNull = isNullableValue || isNullableSet || AllowsNull(schema);
        JsonNode Text(string key, string value) => new JsonObject
        {
            ["type"] = mayBeNull ? new JsonArray("string", "null") : "string",
            [key] = value,
        };
        if (type == typeof(NodeId))
        {
            return Text("pattern", "^[0-9a-f]{32}$");
        }

        if (type == typeof(GtidSet))
        {
            return Text("description", "GTIDs as MySQL writes them");
        }

        if (context.Path.IsEmpty || Types.All(t => t.Type != type))
        {
            return schema;
        }

        var reference = Reference(type.Name);
        if (!mayBeNull)
        {
            return reference;
        }

        var nothing = new JsonObject { ["type"] = "null" };
        return new JsonObject { ["anyOf"] = new JsonArray(reference, nothing) };
    }

    private static bool AllowsNull(JsonNode schema)
    {
        var kinds = (schema as JsonObject)?["type"] as JsonArray;
        return kinds is not null && kinds.Any(kind => kind?.GetValue<string>() == "null");
    }
}
