using MySqlHa.Connections;
using MySqlHa.Failover;
using MySqlHa.Linking;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Links;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Linking;

/// <summary>Runs the steps of a link on one server, in place of its agent.</summary>
internal sealed class LinkedServer(TestNode node, OldServer source) : ILinkNode, IDisposable
{
    private LinkRecord? _link;

    public ServerAccess Agent => TestNode.Access(node.Options);

    public MysqlAccount OnSource { get; } = new("mysqlha_link_1", "link");

    public MysqlAccount WayBack { get; } = new("mysqlha-link", "back");

    public string ClientUser => MysqldTemplate.Accounts.Application!.User;

    public ClusterView? View => null;

    /// <summary>Every request for long work has to be repeated, as with thousands of tables.</summary>
    private LinkRunner Runner => field ??= new LinkRunner(this) { AnswerAfter = TimeSpan.FromMilliseconds(1) };

    public LinkRecord Record => _link!;

    public bool LeaseRuns() => true;

    public void ReportEvent(Reason happened)
    {
    }

    /// <summary>Ends the work in the background, as a change of leader does.</summary>
    public void Interrupt() => Runner.Stop();

    public void Dispose() => Runner.Dispose();

    public async Task<LinkResult> StepAsync(LinkStep step, LinkRequest? request = null)
    {
        LinkResult result;
        do
        {
            result = await Runner.RunAsync(node.Server, step, _link, request, Runner.Leads, CancellationToken.None);
        }
        while (result.Answer?.Job is not null);

        _link = result.Link is null ? _link : LinkPolicy.After(step, result.Link);
        return result;
    }

    /// <summary>What the core does when a switch has failed.</summary>
    public Task UndoAsync()
    {
        _link = LinkPolicy.Undone(Record);
        return StepAsync(LinkStep.UnlockSource);
    }

    public async Task<LinkFindings> StartAsync()
    {
        var request = new LinkRequest(0, LinkAction.Start, $"admin@{source.BindAddress}", OldServer.Password);
        var answer = (await StepAsync(LinkStep.Enrol, request)).Answer!;
        return answer.Findings ?? throw new InvalidOperationException(answer.Reason.Text);
    }

    /// <summary>Repeats a step until its result is the wanted one. A refusal that is not wanted fails.</summary>
    public async Task<LinkResult> RepeatAsync(LinkStep step, Func<LinkResult, bool> isWanted)
    {
        var last = await Eventually.ReadAsync(
            $"the step {step} has the wanted result",
            () => StepAsync(step),
            result => isWanted(result) || result.Answer is not null,
            seconds: 300,
            every: TimeSpan.FromMilliseconds(step == LinkStep.Copy ? 100 : 500));
        Assert.True(isWanted(last), $"{last.Answer?.Reason.Text} {last.Progress}");
        return last;
    }

    public Task CopyAsync() => RepeatAsync(LinkStep.Copy, result => result.Link is not null);

    /// <summary>Returns the link's problem; null: it has caught up, and found all equal.</summary>
    public async Task<string?> FollowAsync() =>
        (await RepeatAsync(LinkStep.Follow, r => r.Progress is { Problem: not null } or { EqualAt: not null, LagSeconds: < 1 }))
        .Progress!.Problem;
}
