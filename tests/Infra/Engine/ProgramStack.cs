using Pulumi;

namespace MySqlHa.Tests.Infra.Engine;

/// <summary>A stack whose program is a delegate.</summary>
internal sealed class ProgramStack : Stack
{
    public ProgramStack(StackOptions options, Action<ProgramStack> program)
        : base(options) => program(this);

    [Output("answer")]
    public Output<string> Answer { get; set; } = Pulumi.Output.Create("none");
}
