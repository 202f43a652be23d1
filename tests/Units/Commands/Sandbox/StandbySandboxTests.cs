using System.Text.Json;
using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Configuration;
using MySqlHa.Model;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.Cli;
using Xunit;

namespace MySqlHa.Tests.Units.Sandbox;

[Collection(CommandLineRun.Collection)]
public sealed class StandbySandboxTests : IDisposable
{
    private const string Id = "0123456789abcdef0123456789abcdef";

    private readonly TemporarySandbox _first = new("127.0.51.41");

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose() => _first.Dispose();

    [Fact]
    public async Task The_addresses_of_the_primary_are_refused_with_the_command_for_others()
    {
        var parsed = CommandLineRun.Root.Parse("sandbox up --base-ip 127.0.51.41 --standby-of \"my backups\" --nodes 1");
        var source = StandbyOptions.Read(parsed)!;

        var refusal = await Assert.ThrowsAsync<SandboxException>(() => source.CheckAsync(_first.Place, "/bin/true", Cancellation));

        Assert.Equal(ExitCodes.Refused, refusal.Exit);
        Assert.EndsWith(
            "./sandbox up --base-ip 127.0.51.21 --standby-of 'my backups' --nodes 1", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "auto")]
    [InlineData("/01234567", "01234567")]
    [InlineData("/" + Id + "/", Id)]
    public async Task A_place_may_end_in_an_id_or_look_like_one(string end, string cluster)
    {
        var backups = BackUpTo(Path.Combine(_first.Home, "20270101"));

        var found = await new StandbySource(backups + end, new BackupAccess(), "").LocateAsync(Second(), Cancellation);

        Assert.Equal(backups, found.Address.Path);
        Assert.Equal(cluster, found.Cluster);
    }

    [Fact]
    public async Task The_folder_of_a_sandbox_leads_to_its_backups_and_its_key()
    {
        var backups = BackUpTo(Path.Combine(_first.Home, "backups"));
        var elsewhere = SandboxPlace.At("127.0.51.51", Path.Combine(_first.Home, "other"));

        var found = await new StandbySource(_first.Place.Directory, new BackupAccess(), "").LocateAsync(elsewhere, Cancellation);

        Assert.Equal(backups, found.Address.Path);
        Assert.Equal(_first.Place.BackupKeyFile, found.Access.Key);
        Assert.False(Directory.Exists(elsewhere.Directory));
    }

    [Fact]
    public void A_plain_up_keeps_the_primary_and_its_bucket()
    {
        var access = new BackupAccess("/key", "http://127.0.51.51:9000", "west", "/credentials");
        PrepareSecond(new PrimaryBackups(BackupAddress.Parse("s3://bucket/shop"), access, Id));
        PrepareSecond(null);

        var options = AgentOptionsFile.Load(Second().Nodes[2].ConfigFile, new Dictionary<string, IReadOnlyList<string>>());

        Assert.Equal(Id, options.StandbyOf);
        Assert.Equal("s3://bucket/shop", options.Backup!.To.ToString());
        Assert.Equal("/key", options.Backup.Key);
        Assert.Equal(access.ToS3(), options.Backup.S3);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Backups_that_a_standby_uses_outlast_the_sandbox_that_contains_them(bool sameHome)
    {
        var backups = BackUpTo(Path.Combine(_first.Place.Directory, "backups"));
        if (sameHome)
        {
            PrepareSecond(new PrimaryBackups(BackupAddress.Parse(backups), new BackupAccess(), Id));
        }
        else
        {
            _ = Directory.CreateDirectory(Path.Combine(backups, Id, ObjectNames.Turns));
        }

        Assert.Equal(backups, Assert.Single(SandboxRemoval.Delete(_first.Place)));
        Assert.Equal(backups, Assert.Single(Directory.GetFileSystemEntries(_first.Place.Directory)));
        Assert.NotEmpty(Directory.GetFiles(Path.Combine(backups, Id, ObjectNames.Logs)));
    }

    [Theory]
    [InlineData("--standby-of b --restore-from b", "--restore-from: a standby gets its data")]
    [InlineData("--standby-of b --backup c", "--backup: a standby is backed up")]
    [InlineData("--standby-of b --region west", "--region: requires --standby-of with a bucket")]
    [InlineData("--key k", "--key: requires --standby-of")]
    public void Options_that_do_not_fit_are_refused(string words, string message)
    {
        var error = Assert.Single(CommandLineRun.Root.Parse($"sandbox up {words}").Errors);

        Assert.StartsWith(message, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(StandbyPhase.Copying, false, true)]
    [InlineData(StandbyPhase.Replacing, true, true)]
    [InlineData(StandbyPhase.Copying, true, false)]
    [InlineData(StandbyPhase.Following, true, false)]
    [InlineData(StandbyPhase.Fenced, true, false)]
    public void Up_waits_for_a_copy_only_if_there_is_no_data_to_serve(StandbyPhase phase, bool hasData, bool waits) =>
        Assert.Equal(waits, StandbyWait.Missing(new StandbyView(phase, Id, true, "") { HasData = hasData }) is not null);

    [Fact]
    public void The_status_for_scripts_names_the_phase_as_a_word()
    {
        var status = new StatusDocument(null, [], null) { Standby = new StandbyView(StandbyPhase.Following, Id, true, "") };

        using var json = JsonDocument.Parse(status.ToJson());

        Assert.Equal("following", json.RootElement.GetProperty("standby").GetProperty("phase").GetString());
    }

    private SandboxPlace Second() => SandboxPlace.At("127.0.51.51", _first.Home);

    private void PrepareSecond(PrimaryBackups? primary)
    {
        var place = Second();
        using var census = new SandboxCensus();
        place.Prepare(new SandboxUp(place, census, TextWriter.Null).Wanted(new UpOptions(null, null, "/bin/true"), primary));
    }

    private string BackUpTo(string folder)
    {
        _first.Place.Prepare(_first.Place.Settings! with { Backup = folder });
        var log = Directory.CreateDirectory(Path.Combine(folder, Id, ObjectNames.Logs));
        File.WriteAllText(Path.Combine(log.FullName, "1"), "");
        return folder;
    }
}
