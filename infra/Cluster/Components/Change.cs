using Pulumi;
using Local = Pulumi.Command.Local;

namespace MySqlHa.Infra.Components;

/// <summary>
/// Records a change before any step acts on it. A failed step keeps its last successful inputs in the state, so reverting the change would
/// not rerun the step. This resource cannot fail and is replaced on every change, including a revert. Steps that have its id as a trigger
/// then run again.
/// </summary>
internal static class Change
{
    /// <param name="triggers">A change to any of these values replaces the resource.</param>
    public static Local.Command Of(string name, Resource parent, params object[] triggers) => new(
        $"{name}-change",
        // No command: there is nothing to run.
        new Local.CommandArgs { Triggers = triggers, Logging = Local.Logging.None, AddPreviousOutputInEnv = false },
        new CustomResourceOptions { Parent = parent });
}
