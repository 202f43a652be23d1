namespace MySqlHa.Tests.Simulator;

/// <summary>One client's commit in a script, and its result, which is null while the client waits.</summary>
internal sealed class ScriptedCommit(long content)
{
    public long Content => content;
    public bool? Ok { get; set; }

    /// <summary>Whether a node has it, in its relay log or its binary log; applied or not.</summary>
    public bool IsOn(SimNode node) => node.Mysqld.Binlog.Concat(node.Mysqld.Relay).Any(t => t.Content == content);
}
