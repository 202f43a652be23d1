using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Primitives;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>What a path requires of the caller; the default is <see cref="Read"/>.</summary>
internal enum Need
{
    /// <summary>Depends on the configuration: nothing, or a token of any role.</summary>
    Read,

    /// <summary>A token of the role admin, although the path only reads.</summary>
    Admin,

    /// <summary>The path's handler calls <see cref="Access"/> itself, because the answer depends on the request.</summary>
    CheckedByHandler,

    /// <summary>Nothing, because the path shows nothing of the cluster.</summary>
    Nothing,

    /// <summary>Never a token or TLS: health checks of load balancers.</summary>
    Check,
}

/// <summary>
/// Authenticates and authorises requests. Tokens are accepted only over TLS or from this machine. Every change needs a token with the role
/// admin, wherever the request comes from. Thread-safe.
/// </summary>
internal sealed class Access(AccessOptions options, ILogger logger)
{
    private const string Scheme = "Bearer ";
    private readonly RefusedCallers _refused = new(logger, TimeProvider.System);
    private string _lastProblem = "";

    /// <summary>How often the files of tokens and certificate are checked.</summary>
    public static TimeSpan ProbeInterval { get; } = TimeSpan.FromSeconds(2);

    public TokenStore Tokens { get; } = new(options);

    public ServerCertificate Certificate { get; } = new(options);

    /// <summary>Number of refused requests: no valid token, not the right role, no TLS, or from a page of another site.</summary>
    public long Refused => _refused.Count;

    /// <summary>Checks the files of tokens and certificate and reports problems with them, until cancelled.</summary>
    public async Task WatchAsync(CancellationToken cancellation)
    {
        try
        {
            while (true)
            {
                ReloadFiles();
                await Task.Delay(ProbeInterval, options.Time, cancellation);
            }
        }
        catch (OperationCanceledException)
        {
            // The API is stopping.
        }
    }

    public void ReloadFiles()
    {
        Certificate.Refresh();
        _ = Tokens.Current();
        string[] problems = [Tokens.Problem, Certificate.Problem];
        var problem = string.Join("; ", problems.Where(p => p.Length > 0));
        if (problem != _lastProblem)
        {
            _lastProblem = problem;
            options.OnProblem(problem);
        }
    }

    /// <summary>Middleware that runs before every path's handler.</summary>
    public async Task GuardAsync(HttpContext context, RequestDelegate next)
    {
        var need = MarkOf(context)?.Need ?? Need.Read;
        if (need == Need.Check && TokenOf(context) is not null)
        {
            context.ShowQuotations();
        }

        if (options.CensusOnly)
        {
            context.HideDetailsWithoutToken();
        }

        var lacksTls = options.TlsRequired && !context.Request.IsHttps;
        if (need != Need.Check && lacksTls)
        {
            const string Detail = "this node answers over TLS only (api.tls: required): use https://";
            _ = await RefuseAsync(context, 403, "tls-required", Detail);
            return;
        }

        var isChecked = need is Need.Read or Need.Admin || IsBeyondCensus(context);
        if (isChecked)
        {
            var caller = await CallerAsync(context, changes: need == Need.Admin);
            if (caller is null)
            {
                return;
            }
        }

        await next(context);
    }

    /// <summary>
    /// Returns the caller: the token's owner, or a caller without a name if the request only reads and reading needs no token. Null: the
    /// request was refused, and the response was sent.
    /// </summary>
    public async Task<Caller?> CallerAsync(HttpContext context, bool changes)
    {
        var from = From(context);
        if (IsOtherSite(context.Request))
        {
            const string Detail = "the request comes from a page of another site";
            return await RefuseAsync(context, 403, "other-site", Detail);
        }

        var given = context.Request.Headers.Authorization;
        if (given.Count == 0)
        {
            return WhyTokenIsNeeded(context, changes) is { } why
                ? await RefuseAsync(context, 401, "token-missing", why)
                : new Caller("", "", from);
        }

        if (!IsSecureChannel(context))
        {
            const string Detail = "the token was sent without TLS: use https://, "
                + "and replace the token if it could have been intercepted";
            return await RefuseAsync(context, 403, "token-in-plain", Detail);
        }

        if (Tokens.Find(TokenIn(given)) is not { } token)
        {
            const string Detail = "this node does not know the token: send a valid one";
            return await RefuseAsync(context, 401, "token-unknown", Detail);
        }

        if (changes && token.Role != Caller.Admin)
        {
            var detail = $"this request needs the role admin; {token.Name} has the role {token.Role}";
            return await RefuseAsync(context, 403, "role-missing", detail);
        }

        context.ShowQuotations();
        return new Caller(token.Name, token.Role, from);
    }

    /// <summary>False: the request was refused, and the response was sent.</summary>
    public async Task<bool> IsProxyAsync(HttpContext context)
    {
        var caller = await CallerAsync(context, changes: false);
        if (caller is null)
        {
            return false;
        }

        if (caller.Role is Caller.Proxy or Caller.Admin)
        {
            return true;
        }

        const string Detail = "this path is for session proxies: send a token of role proxy";
        _ = await RefuseAsync(context, 403, "role-missing", Detail);
        return false;
    }

    /// <summary>Whether a running stream may continue: its token may have been removed since it began.</summary>
    public bool MayStillRead(HttpContext context)
    {
        var given = context.Request.Headers.Authorization;
        return given.Count > 0
            ? Tokens.Find(TokenIn(given)) is not null
            : WhyTokenIsNeeded(context, changes: false) is null;
    }

    /// <summary>Null: the request needs none.</summary>
    private string? WhyTokenIsNeeded(HttpContext context, bool changes)
    {
        if (changes)
        {
            return "this request needs a token of role admin: 'Authorization: Bearer TOKEN';"
                + " mysqlha sends one if you pass --ring-key FILE, and not --plain";
        }

        if (options.ReadNeedsToken)
        {
            return "this node requires a token (api.read: token):"
                + " send 'Authorization: Bearer TOKEN'";
        }

        return IsBeyondCensus(context)
            ? "without a token this node shows only its census and health checks"
                + " (api.without-token: census): run mysqlha with sudo on a node,"
                + " or send 'Authorization: Bearer TOKEN' with the output of 'sudo mysqlha token read'"
            : null;
    }

    /// <summary>With <see cref="AccessOptions.CensusOnly"/>, a path is closed unless it is marked otherwise.</summary>
    private bool IsBeyondCensus(HttpContext context)
    {
        var staysOpen = MarkOf(context) is { Need: Need.Check } or { IsOfCensus: true };
        return options.CensusOnly && !staysOpen;
    }

    private static NeedOf? MarkOf(HttpContext context) =>
        context.GetEndpoint()?.Metadata.GetMetadata<NeedOf>();

    /// <summary>Returns the token that came with a request that needs none; null: no token, or not a valid one.</summary>
    private TokenEntry? TokenOf(HttpContext context)
    {
        var given = context.Request.Headers.Authorization;
        return given.Count > 0 && IsSecureChannel(context) ? Tokens.Find(TokenIn(given)) : null;
    }

    private static bool IsSecureChannel(HttpContext context) =>
        context.Request.IsHttps || IsLocal(context.Connection.RemoteIpAddress);

    public static string From(HttpContext context) =>
        Plain(context.Connection.RemoteIpAddress)?.ToString() ?? "?";

    /// <summary>Whether the connection comes from this machine.</summary>
    internal static bool IsLocal(IPAddress? remote) =>
        Plain(remote) is { } ip && IPAddress.IsLoopback(ip);

    private static IPAddress? Plain(IPAddress? ip) =>
        ip is { IsIPv4MappedToIPv6: true } ? ip.MapToIPv4() : ip;

    /// <summary>Empty: the header is there several times, or has another scheme.</summary>
    private static string TokenIn(StringValues given)
    {
        if (given is not [{ } header])
        {
            return "";
        }

        var isBearer = header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase);
        return isBearer ? header[Scheme.Length..].Trim() : "";
    }

    /// <summary>Browsers send the origin of the page with every request that could change something.</summary>
    private static bool IsOtherSite(HttpRequest request)
    {
        if (request.Headers.Origin is not [{ } origin, ..])
        {
            return false;
        }

        return !origin.EndsWith($"://{request.Host}", StringComparison.OrdinalIgnoreCase);
    }

    private async Task<Caller?> RefuseAsync(HttpContext context, int status, string code, string detail)
    {
        _refused.Note(From(context), code, detail);
        if (status == StatusCodes.Status401Unauthorized)
        {
            var error = code == "token-unknown" ? ", error=\"invalid_token\"" : "";
            context.Response.Headers.WWWAuthenticate = $"Bearer realm=\"mysqlha\"{error}";
        }

        await context.ProblemAsync(status, code, detail);
        return null;
    }
}

/// <summary>Endpoint metadata: what the path requires.</summary>
/// <param name="IsOfCensus">The path stays open with <see cref="AccessOptions.CensusOnly"/>.</param>
internal sealed record NeedOf(Need Need, bool IsOfCensus = false);
