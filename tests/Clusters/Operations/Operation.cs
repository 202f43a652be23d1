namespace MySqlHa.Tests.Clusters.Operations;

/// <summary>Something that an operator does, or that happens to a cluster.</summary>
internal sealed record Operation(string Name, Func<Year, bool> IsPossible, Func<Year, Random, Task> RunAsync)
{
    public static IReadOnlyList<Operation> All { get; } =
    [
        new("create", IsEmpty, DataOperations.CreateAsync),
        new("link", IsEmpty, LinkOperations.LinkAsync),
        new("ddl", IsInUse, DataOperations.DefineAsync),
        new("number-rows", IsInUse, NumberingOperations.NumberAsync),
        new("stop-words", IsInUse, StopWordOperations.CreateAsync),
        new("import", IsInUse, DataOperations.ImportAsync),
        new("event", IsInUse, EventOperations.ChangeAsync),
        new("reload-events", IsInUse, EventOperations.ReloadAsync),
        new("account", IsInUse, SettingOperations.ChangeAccountAsync),
        new("rotate", IsInUse, SettingOperations.RotateAsync),
        new("set", IsInUse, SettingOperations.SetAsync),
        new("unset", year => year.Defaults.Count > 0, SettingOperations.UnsetAsync),
        new("set-and-restart", IsInUse, SettingOperations.SetAndRestartAsync),
        new("change-zone", IsInUse, SettingOperations.ChangeZoneAsync),
        new("backup", IsInUse, BackupOperations.CopyAsync),
        new("verify", IsInUse, BackupOperations.VerifyAsync),
        new("undo", IsInUse, BackupOperations.UndoAsync),
        new("restore", IsInUse, BackupOperations.RestoreAsync),
        new("restore-schema", IsInUse, BackupOperations.RestoreSchemaAsync),
        new("crash", IsInUse, NodeOperations.CrashAsync),
        new("switchover", HasThreeNodes, NodeOperations.SwitchOverAsync),
        new("repair", HasThreeNodes, NodeOperations.RepairAsync),
        new("replace", HasThreeNodes, NodeOperations.ReplaceAsync),
        new("upgrade", year => IsInUse(year) && !year.Upgraded.IsSupersetOf(year.Running), NodeOperations.UpgradeAsync),
        new("standby", year => year.OtherRole == OtherRegion.Absent, RegionOperations.CreateStandbyAsync),
        new("standby-outage", HasStandby, RegionOperations.InterruptStandbyAsync),
        new("promote", HasStandby, RegionOperations.PromoteAsync),
        new("lose-primary", HasStandby, RegionOperations.LosePrimaryAsync),
        new("rejoin", year => year.OtherRole == OtherRegion.Lost, RegionOperations.RejoinAsync),
    ];

    public static Operation Named(string name) => All.FirstOrDefault(operation => operation.Name == name)
        ?? throw new FormatException($"'{name}' is no operation; use one of {string.Join(", ", All.Select(one => one.Name))}");

    private static bool IsEmpty(Year year) => year.Writers is null;

    private static bool IsInUse(Year year) => !IsEmpty(year);

    private static bool HasStandby(Year year) => IsInUse(year) && year.OtherRole == OtherRegion.Follows;

    private static bool HasThreeNodes(Year year) => IsInUse(year) && year.Running.Any(region => region.Nodes.Count > 1);
}
