using MySqlHa.Infra;
using MySqlHa.Infra.Build;
using Pulumi;

switch (args)
{
    // Prints the agent version that pulumi up would roll out.
    case ["agent-version", var runtime] when AgentSources.Find() is { } sources:
        Console.Out.Write(sources.Version(runtime) + "\n");
        return 0;
    default:
        return await Deployment.RunAsync<ClusterStack>();
}
