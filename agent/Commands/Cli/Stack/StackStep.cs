using System.Diagnostics;
using System.Net;
using System.Text.Json;
using MySqlHa.ApiClient;
using MySqlHa.Configuration;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>One run of a <see cref="StackCommand"/> on a machine: whom it asks, how long it waits, and where it reports.</summary>
internal sealed class StackStep(
    ClusterClient client, TextWriter output, CancellationToken cancellation)
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan LongestRetryInterval = TimeSpan.FromSeconds(3);

    public required string Node { get; init; }

    public required IReadOnlyList<PeerAddress> Peers { get; init; }

    /// <summary>How long the step waits for one thing.</summary>
    public required TimeSpan Patience { get; init; }

    /// <summary>Asks only this machine's agent.</summary>
    public ClusterClient Client => client;

    public CancellationToken Cancellation => cancellation;

    /// <param name="text">Ends with an instruction.</param>
    public static ClientException Failure(string text) => new(ExitCodes.Error, text);

    public void Say(string text) => output.WriteLine(PlainText.OneLine($"{Node}: {text}"));

    /// <summary>Requests are repeated more slowly than reads, because each is in the audit.</summary>
    public Task PauseBeforeRetryAsync()
    {
        var tenth = Patience / 10;
        return Task.Delay(tenth < LongestRetryInterval ? tenth : LongestRetryInterval, cancellation);
    }

    /// <summary>Null: this machine's agent does not answer.</summary>
    public async Task<ClusterView?> OwnViewAsync() => (await ReadAsync(client.Addresses[0])).View;

    /// <summary>The view of this node, or else of a peer; null: no agent runs.</summary>
    public async Task<ClusterView?> AnyViewAsync() =>
        await OwnViewAsync() ?? (await ViewsAsync()).FirstOrDefault();

    /// <summary>The views of all nodes that answer. Nodes that refuse the credentials must not be taken for a missing cluster.</summary>
    public async Task<List<ClusterView>> ViewsAsync()
    {
        var answers = await Task.WhenAll(client.Addresses.Concat(Peers).Select(ReadAsync));
        var views = answers.Select(answer => answer.View).OfType<ClusterView>().ToList();
        var refusing = answers.Where(answer => answer.Refuses).Select(answer => answer.From.Host);
        var hosts = string.Join(", ", refusing);
        if (hosts.Length > 0 && !views.Exists(view => view.Epoch > 0))
        {
            throw Failure(
                $"this machine's ring key is refused by {hosts}: "
                + "copy /etc/mysqlha/ring.key from a node that is in the cluster");
        }

        return views;
    }

    /// <summary>Waits for a view of this node. If none fits in time, returns the last one.</summary>
    public async Task<ClusterView> AwaitViewAsync(
        Func<ClusterView, bool> fits, TimeSpan? within = null)
    {
        var limit = within < Patience ? within.Value : Patience;
        var clock = Stopwatch.StartNew();
        while (true)
        {
            try
            {
                var view = await client.ViewAsync(cancellation);
                if (fits(view) || clock.Elapsed >= limit)
                {
                    return view;
                }
            }
            catch (ClientException e)
            {
                if (clock.Elapsed >= limit)
                {
                    throw Failure(
                        $"the agent did not respond within {limit.TotalSeconds:0} s ({e.Message}): "
                        + "check journalctl -u mysqlha");
                }
            }

            await Task.Delay(PollInterval, cancellation);
        }
    }

    /// <summary>An agent that cannot be reached counts as a refusal, because nothing was done.</summary>
    public async Task<OperatorAnswer> AskAsync(OperatorRequest request)
    {
        try
        {
            return await client.AskAsync(request, cancellation);
        }
        catch (ClientException e)
        {
            return new OperatorAnswer(OperatorOutcome.Refused, new Reason(RequestCodes.NoAnswer, e.Message));
        }
    }

    /// <summary>A rolling restart or reboot takes nodes out of service too. Waits for its end as long as it makes progress.</summary>
    public async Task AwaitEndOfRollingAsync()
    {
        var job = new TimedJob(Patience, client.Clock);
        int? steps = null;
        while (true)
        {
            var view = await AnyViewAsync();
            if (view is not { Election: not ElectionStatus.NoQuorum, Rolling: { UnderWay: true } rolling })
            {
                return;
            }

            var last = rolling.Steps.LastOrDefault();
            var place = last?.Name ?? "its beginning";
            if (rolling.Steps.Length != steps)
            {
                Say($"waiting for a rolling restart or reboot, which is at {place}");
                steps = rolling.Steps.Length;
            }

            // A reboot also waits for the work of other members, such as a base copy.
            var awaited = view.Members.Where(member => member.Id == last?.Node || rolling.Reboots);
            var step = new JobProgress($"step {steps}: {rolling.Doing}");
            var signs = awaited.SelectMany(member => JobsOf(view, member));
            var hasStalled = job.HasStalledAfter([step, .. signs]);
            if (hasStalled)
            {
                throw Failure(
                    $"a rolling restart or reboot is still at {place} after "
                    + $"{Patience.TotalSeconds:0} s, so this node was not"
                    + " changed: wait for its end, or stop it");
            }

            await Task.Delay(PollInterval, client.Clock, cancellation);
        }
    }

    private static IEnumerable<JobProgress> JobsOf(ClusterView view, MemberView member) =>
        MemberJobs.Of(view, member.Id)
            .Select(sign => sign with { WaitsFor = sign.WaitsFor ?? member.Name });

    private async Task<(PeerAddress From, ClusterView? View, bool Refuses)> ReadAsync(
        PeerAddress address)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(ReadTimeout);
        try
        {
            return (address, await client.ViewOfAsync(address, timeout.Token), false);
        }
        catch (HttpRequestException e)
        {
            var hasAnotherKey =
                e.InnerException is System.Security.Authentication.AuthenticationException;
            var isDenied = e.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden;
            return (address, null, hasAnotherKey || isDenied);
        }
        catch (Exception e) when (e is JsonException or OperationCanceledException
            && !cancellation.IsCancellationRequested)
        {
            return (address, null, false);
        }
    }
}
