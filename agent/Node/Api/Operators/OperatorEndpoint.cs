using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>
/// <c>POST /operator</c>: requests of the command line, with the verb in the body. Like <c>/v1</c>, it uses <see cref="OperatorGateway"/>.
/// </summary>
internal static class OperatorEndpoint
{
    public static void Map(IEndpointRouteBuilder routes, OperatorGateway gateway) => _ = routes
        .MapMethods("/operator", [HttpMethods.Post], context => gateway.HandleAsync(context, ReadAsync))
        .WithMetadata(new NeedOf(Need.CheckedByHandler));

    private static Task<OperatorRequest?> ReadAsync(ReadOnlyMemory<byte> body) =>
        Task.FromResult<OperatorRequest?>(OperatorBody.Read(body));
}
