using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>Serves the operations of <see cref="V1"/>.</summary>
internal sealed class V1Endpoints(
    OperatorGateway gateway, EventsEndpoint events, ApiOptions options)
{
    public IClusterPort Port => gateway.Port;

    public EventsEndpoint Events => events;

    public ApiOptions Options => options;

    public void Map(IEndpointRouteBuilder routes)
    {
        foreach (var operation in V1.All)
        {
            string[] methods = operation.Read is null ? [operation.Method] : Answers.Reading;
            _ = routes.MapMethods(operation.Path, methods, context => HandleAsync(context, operation))
                .WithMetadata(new NeedOf(operation.Need));
        }
    }

    /// <summary>Calls <paramref name="answer"/> with the member in the path, or responds with a problem.</summary>
    public Task MemberAsync(HttpContext context, Func<MemberView, Task> answer)
    {
        var (member, why) = MemberInPath(context);
        return member is null ? NoMemberAsync(context, why) : answer(member);
    }

    private (MemberView? Member, string Why) MemberInPath(HttpContext context)
    {
        var name = context.Request.RouteValues["member"] as string ?? "";
        return MemberWords.Find(Port.View, name);
    }

    private static Task NoMemberAsync(HttpContext context, string why) =>
        context.ProblemAsync(404, "no-such-member", PlainText.OneLine(why));

    private Task HandleAsync(HttpContext context, V1Operation operation)
    {
        var names = operation.Query.Select(parameter => parameter.Name).ToList();
        var unknown = context.Request.Query.Keys.FirstOrDefault(key => !names.Contains(key));
        if (unknown is not null)
        {
            var allowed = names.Count == 0 ? "none" : string.Join(", ", names);
            var detail = $"{operation.Path} has no parameter '{unknown}'; allowed: {allowed}";
            return context.ProblemAsync(400, "bad-query", PlainText.OneLine(detail));
        }

        if (operation.Read is { } read)
        {
            return read(this, context);
        }

        return gateway.HandleAsync(
            context, body => ReadAsync(context, operation, body), operation.AlwaysChanges);
    }

    /// <summary>Null: the member in the path does not exist, and the response was sent.</summary>
    private async Task<OperatorRequest?> ReadAsync(
        HttpContext context, V1Operation operation, ReadOnlyMemory<byte> body)
    {
        var view = Port.View;
        var member = default(NodeId);
        if (operation.HasMember)
        {
            var (named, why) = MemberInPath(context);
            if (named is null)
            {
                await NoMemberAsync(context, why);
                return null;
            }

            member = named.Id;
        }

        var known = operation.Body!;
        var whole = $"an object with properties of {string.Join(", ", known.Select(k => k.Name))}";
        var json = body.IsEmpty ? "{}"u8.ToArray() : body;
        return RequestBody.Read(json, whole, root =>
        {
            RequestBody.Check(root, operation.Id, known);
            return operation.Ask!(new V1Request(root, view, member));
        });
    }
}
