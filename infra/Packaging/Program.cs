using System.CommandLine;
using MySqlHa.Packaging;

var agent = new Option<DirectoryInfo>("--agent")
{
    Description = "Output folder of 'dotnet publish agent/agent.csproj' for Linux", HelpName = "FOLDER", Required = true,
};
var version = new Option<string>("--package-version")
{
    Description = "Version of the package, like 0.2.0", HelpName = "VERSION", Required = true,
};
var architecture = new Option<string>("--architecture") { Description = "amd64 or arm64", HelpName = "NAME", Required = true };
architecture.AcceptOnlyFromAmong("amd64", "arm64");
var output = new Option<DirectoryInfo>("--output") { Description = "Folder for the package", HelpName = "FOLDER", Required = true };
var command = new RootCommand("Writes the Debian package mysqlha from a published agent, and prints the path of the file")
{
    agent, version, architecture, output,
};
command.SetAction(parse =>
{
    try
    {
        parse.InvocationConfiguration.Output.WriteLine(DebianPackage.Write(
            parse.GetRequiredValue(agent).FullName,
            parse.GetRequiredValue(version),
            parse.GetRequiredValue(architecture),
            parse.GetRequiredValue(output).FullName));
        return 0;
    }
    catch (Exception e) when (e is PackagingException or IOException or UnauthorizedAccessException)
    {
        parse.InvocationConfiguration.Error.WriteLine($"packaging: {e.Message}");
        return 1;
    }
});
return command.Parse(args).Invoke();
